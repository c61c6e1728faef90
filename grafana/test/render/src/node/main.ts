import { createInterface } from 'node:readline';
import type { RenderRequest, RenderResponse } from '../protocol';
import { Renderer } from './renderer';

const prometheusUrl = process.argv[2];
if (process.argv.length !== 3 || !prometheusUrl || !/^https?:\/\//.test(prometheusUrl)) {
  console.error('usage: node renderer.mjs PROMETHEUS_URL');
  process.exit(2);
}

async function respond(renderer: Renderer, line: string): Promise<RenderResponse> {
  try {
    const request = JSON.parse(line) as RenderRequest | null;
    if (typeof request?.dashboard !== 'string') {
      return { error: 'invalid request: "dashboard" must be the path of a JSON file' };
    }
    return await renderer.render(request);
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

const renderer = await Renderer.start(prometheusUrl);
try {
  for await (const line of createInterface({ input: process.stdin })) {
    if (line.trim()) console.log(JSON.stringify(await respond(renderer, line)));
  }
} finally {
  await renderer.close();
}
