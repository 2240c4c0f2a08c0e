import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';

// Prints what an idle agent with 100 services costs.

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

t.setTimeout(1_500_000);
const cluster = await createCluster({ nodes: ['node1'] });
const node = cluster.lab.host('node1');
t.teardown(() => cluster.destroy());

await node.write('/etc/systemd/system/idle@.service', '[Service]\nExecStart=/bin/sleep infinity\n');
const server = 'http.createServer((_, response) => response.end()).listen(8000)';
await node.exec(['systemd-run', '/usr/lib/shoal/node', '-e', server]);
await cluster.addBlueprint('idle', { 'blueprint.yaml': blueprint });
const lines = Array.from({ length: services }, (_, index) => `  s${index}: { blueprint: idle, nodes: all }`);
await cluster.apply(`cluster: shoal\nservices:\n${lines.join('\n')}\n`, 'idle', { timeoutMs: 900_000 });

await sleep(warmUpMs);
const before = await usage(node);
await sleep(watchedMs);
const { cpuMs, mebibytes } = await usage(node);
t.test('the agent stays healthy with all services', async (t) => {
  t.equal((await cluster.node(node)).services.length, services);
  t.equal((await cluster.ask<StatusView>('status')).nodes['ok'], 1);
  const share = ((100 * (cpuMs - before.cpuMs)) / watchedMs).toFixed(2);
  t.comment(`idle with ${services} services: ${share} % of a core, ${mebibytes.toFixed(0)} MiB`);
});
