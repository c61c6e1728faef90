// Writes the dashboards into the directory that the first argument names.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toJson } from './dashboard.ts';
import { authority } from './dashboards/authority.ts';
import { cluster } from './dashboards/cluster.ts';
import { committee } from './dashboards/committee.ts';
import { gateway } from './dashboards/gateway.ts';
import { jvmAndHost } from './dashboards/jvm-and-host.ts';
import { loadTest } from './dashboards/load-test.ts';
import { mesh } from './dashboards/mesh.ts';
import { web } from './dashboards/web.ts';

for (const each of [committee, authority, cluster, gateway, web, mesh, loadTest, jvmAndHost]) {
  const path = join(process.argv[2] ?? '.', each.file);
  writeFileSync(path, `${JSON.stringify(toJson(each), undefined, 2)}\n`);
}
