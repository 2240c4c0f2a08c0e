import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type Figure, median } from '../shared/report.js';
import type { Demo } from './demo.js';

const nodes = 3;
const downloadMs = 2000;

/** A program that is judged for as long as a slow download takes. */
const blueprint = `name: release
version: 1.0.0
description: A download, and a process that restarts for it
parameters:
  url: { type: string, description: Its source, default: "http://127.0.0.1/" }
  sha256: { type: string, description: Its checksum, default: ${'a'.repeat(64)} }
steps:
  - { id: get, type: download, url: "{{ params.url }}", sha256: "{{ params.sha256 }}", path: "{{ service.directory }}/release", notify: restart }
  - { id: run, type: service }
process:
  command: ["{{ nodeBinary }}", -e, "require('http').createServer((_, r) => r.end()).listen(8099, '{{ node.address }}')"]
health: { url: "http://{{ node.address }}:8099/", healthyFor: ${downloadMs}ms }
`;

/** How much longer a rollout takes if its downloads are slow, beside the time of those downloads in a row. */
export async function slowDownloads({ directory, shoal, apply }: Demo, trials: number): Promise<Figure> {
  const server = createServer(({ url = '' }, response) => {
    setTimeout(() => response.end(url), url.startsWith('/slow') ? downloadMs : 0);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await mkdir(join(directory, 'release'));
    await writeFile(join(directory, 'release/blueprint.yaml'), blueprint);
    await shoal('blueprint', 'add', 'release');
    const spec = await readFile(join(directory, '.shoal-demo/cluster.yaml'), 'utf8');
    const rollOut = (path: string): Promise<number> => {
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
      const params = { url, sha256: createHash('sha256').update(path).digest('hex') };
      const service = JSON.stringify({ blueprint: 'release', nodes: 'all', params });
      return apply(spec.replace(/^services:\n/m, `$&  release: ${service}\n`));
    };
    await rollOut('/first');
    const added: number[] = [];
    for (let trial = 0; trial < trials; trial += 1)
      added.push((await rollOut(`/slow-${trial}`)) - (await rollOut(`/fast-${trial}`)));
    const [value, peer] = [median(added), (nodes * downloadMs) / 1000];
    const ratio = { to: 'the downloads in a row', value: value / peer, peer };
    return { name: `added by a download of ${downloadMs / 1000} s on each node`, value, unit: 's', ratio };
  } finally {
    server.close();
  }
}
