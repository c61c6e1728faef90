// Writes the dashboards into the directory that the first argument names.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { toJson } from './dashboard.js';
import { authority } from './dashboards/authority.js';
import { cluster } from './dashboards/cluster.js';
import { committee } from './dashboards/committee.js';
import { gateway } from './dashboards/gateway.js';
import { jvmAndHost } from './dashboards/jvm-and-host.js';
import { loadTest } from './dashboards/load-test.js';
import { mesh } from './dashboards/mesh.js';
import { web } from './dashboards/web.js';

for (const each of [committee, authority, cluster, gateway, web, mesh, loadTest, jvmAndHost]) {
  const path = join(process.argv[2] ?? '.', each.file);
  writeFileSync(path, `${JSON.stringify(toJson(each), undefined, 2)}\n`);
}
