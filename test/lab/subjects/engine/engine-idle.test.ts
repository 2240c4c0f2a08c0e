import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type StatusView, version } from '@shoal/common';
import t from 'tap';
import { lastRelease } from '../../cluster/released-packages.js';
import type { Host } from '../../machine/host.js';
import { releasedCluster, swapAgent } from './swap-agent.js';

// Prints what an idle agent with 100 services costs, for the last release and this version side by side.

// The warm-up outlasts the watch after the rollout. Each agent checks all steps once in five minutes, at its own time.
const [services, warmUpMs, watchedMs] = [100, 130_000, 300_000];

const blueprint = `
name: idle
version: 1.0.0
description: a unit that does nothing, with a file and a health check
parameters: {}
steps:
  - { id: config, type: file, path: "/srv/{{ service.name }}", content: "{{ node.name }}", notify: restart }
  - { id: run, type: service }
process: { unit: "idle@{{ service.name }}.service", command: [sleep, infinity] }
health: { url: "http://127.0.0.1:8000/{{ service.name }}", healthyFor: 1ms }
`;

/** The agent's processor time so far, with that of its commands, and its own memory. */
async function usage(node: Host): Promise<{ cpuMs: number; mebibytes: number }> {
  const directory = `/proc/${await node.mainPid('shoal-agent')}`;
  const { stdout } = await node.exec(`cat ${directory}/stat ${directory}/status`);
  const ticks = stdout.slice(stdout.indexOf(')')).split(' ').slice(12, 16);
  return {
    cpuMs: ticks.reduce((sum, one) => sum + Number(one) * 10, 0),
    mebibytes: Number(/RssAnon:\s*(\d+)/.exec(stdout)?.[1]) / 1024,
  };
}

function linesOf(commit: string, folder: string): number {
  const args = ['grep', '-ch', '', commit, '--', `packages/agent/src/${folder}`, ':!*.test.*'];
  const counts = execFileSync('git', args, { cwd: join(import.meta.dirname, '../../../../..') });
  return `${counts}`.split('\n').reduce((sum, count) => sum + Number(count), 0);
}

t.setTimeout(1_500_000);
const cluster = await releasedCluster();
const { lab, nodes } = cluster;
t.teardown(() => cluster.destroy());

for (const node of nodes) {
  await node.write('/etc/systemd/system/idle@.service', '[Service]\nExecStart=/bin/sleep infinity\n');
  const server = 'http.createServer((_, response) => response.end()).listen(8000)';
  await node.exec(['systemd-run', '/usr/lib/shoal/node', '-e', server]);
}
await swapAgent(lab.host('node2'), 'new');
await cluster.addBlueprint('idle', { 'blueprint.yaml': blueprint });
const views = () => Promise.all(nodes.map(cluster.node));
await lab.waitFor(async () => (await views()).every(({ connected }) => connected), {
  what: 'the links',
  timeoutMs: 120_000,
});
const lines = Array.from({ length: services }, (_, index) => `  s${index}: { blueprint: idle, nodes: all }`);
await cluster.apply(`cluster: shoal\nservices:\n${lines.join('\n')}\n`, 'idle', { timeoutMs: 900_000 });

await sleep(warmUpMs);
const costs = await Promise.all(
  nodes.map(async (node) => {
    const before = await usage(node);
    await sleep(watchedMs);
    const { cpuMs, mebibytes } = await usage(node);
    return `${((100 * (cpuMs - before.cpuMs)) / watchedMs).toFixed(2)} % of a core, ${mebibytes.toFixed(0)} MiB`;
  }),
);
t.test('both agents stay healthy with all services', async (t) => {
  t.match(await views(), [
    { agentVersion: '0.3.0', services: { length: services } },
    { agentVersion: version, services: { length: services } },
  ]);
  t.equal((await cluster.ask<StatusView>('status')).nodes['ok'], 2);
  t.comment(`idle with ${services} services: ${costs[0]} in 0.3.0; ${costs[1]} now`);
  for (const folder of ['converge', 'converge/attempt'])
    t.comment(
      `${folder} without tests: ${linesOf(lastRelease, folder)} lines in 0.3.0, ${linesOf('HEAD', folder)} now`,
    );
});
