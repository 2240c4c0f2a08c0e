// `npm run simulate -- COMMAND`: compiles, then runs the simulator of the gossip, or that of `lease` or `placement`; `--help` lists what each can do.

import { spawnSync } from 'node:child_process';
import process from 'node:process';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
// A world of ten thousand nodes needs some gigabytes; smaller ones take no more for it.
const gossip = ['--max-old-space-size=12288', 'packages/gossip/dist/sim/cli/main.js'];
// Each packet goes to another node's memory. Huge pages and fewer collections save a sixth of the time.
const forScale = {
  flags: ['--min-semi-space-size=128', '--max-semi-space-size=128'],
  env: { ...process.env, GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' },
};
const others = new Map([
  ['lease', 'packages/agent/dist/trust/lease/sim/main.js'],
  ['placement', 'packages/controller/dist/changes/placement/sim/main.js'],
]);
const asked = process.argv.slice(2);
const { flags = [], env = process.env } = asked[0] === 'scale' ? forScale : {};
const other = others.get(asked[0]);
const simulator = other ? [other, ...asked.slice(1)] : [...flags, ...gossip, ...asked];
for (const args of [['scripts/setup.mjs'], simulator]) {
  const { status } = spawnSync(process.execPath, args, { cwd: root, env, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}
