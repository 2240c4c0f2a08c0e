import { join } from 'node:path';
import type { Params } from '@shoal/common';
import type { TestAuthority } from '@shoal/controller/testing/openssl';
import type { Test } from 'tap';
import { type Cluster, type ClusterOptions, createCluster } from '../../cluster/cluster.js';
import type { LoadReport } from '../../cluster/load.js';
import { ports } from './edge-routes.js';

/** A pair of load balancers. Its service has the name of its blueprint. */
export interface Pair {
  readonly blueprint: 'haproxy' | 'nginx-lb';
  readonly nodes: readonly string[];
}

/** A pair of each kind. */
export const pairs: readonly Pair[] = [
  { blueprint: 'haproxy', nodes: ['ha1', 'ha2'] },
  { blueprint: 'nginx-lb', nodes: ['ng1', 'ng2'] },
];

const repositoryMount = '/opt/repository';
const command = `/usr/lib/shoal/node ${repositoryMount}/test/dist/lab/subjects/edge/edge-app-program.js`;

const app = `
name: app
version: 1.0.0
description: an identity server, WebSockets, gRPC and a TCP service
parameters:
  certificate: { type: string, default: "", description: Chain and key for HTTPS }
steps:
  - id: unit
    type: file
    path: /etc/systemd/system/app.service
    content: |
      [Service]
      ExecStart=${command} {{ params.certificate }}
    notify: restart
  - { id: run, type: service }
process: { unit: app.service, command: [${command.split(' ')}, "{{ params.certificate }}"] }
health: { url: "http://127.0.0.1:${ports.identity}/", interval: 2s, healthyFor: 1s, deadline: 60s }
`;

/** A cluster with both pairs, further hosts, and the blueprint `app` (edge-app-program.ts). It ends with the test. */
export async function createEdgeCluster(
  t: Test,
  { nodes = [], spares = [] }: ClusterOptions,
): Promise<Cluster> {
  const cluster = await createCluster({
    nodes: [...pairs.flatMap((pair) => pair.nodes), ...nodes],
    spares,
    binds: { [repositoryMount]: join(import.meta.dirname, '../../../../..') },
  });
  t.teardown(async () => {
    if (!t.passing()) console.error(await cluster.journals());
    await cluster.destroy();
  });
  await cluster.addBlueprint('app', { 'blueprint.yaml': app });
  return cluster;
}

/** A spec with these services, and both pairs. All nodes change at once: no load balancer covers for the other. */
export function edgeSpec(services: Params, paramsOf: (pair: Pair) => Params): string {
  const balancers = pairs.map((pair) => [pair.blueprint, { ...pair, params: paramsOf(pair) }]);
  return JSON.stringify({
    cluster: 'shoal',
    rollout: { strategy: 'all-at-once', gate: { observe: '0s' } },
    services: { ...services, ...Object.fromEntries(balancers) },
  });
}

/** Copies files of a test CA to /root on the controller's host. Returns their paths there. */
export async function copyToController(
  cluster: Cluster,
  ca: TestAuthority,
  files: string,
): Promise<string[]> {
  for (const file of files.split(' ')) await cluster.controller.write(`/root/${file}`, ca.text(file), 0o600);
  return files.split(' ').map((file) => `/root/${file}`);
}

/**
 * Asserts that no request failed. nginx closes idle connections when it reloads, so with it only the standard
 * client must have no failures.
 */
export function assertNoFailures(t: Test, { blueprint }: Pair, report: LoadReport): void {
  const failed = blueprint === 'haproxy' ? report.strictFailures : report.standardFailures;
  const failures = report.failures.filter(({ retried }) => blueprint === 'haproxy' || retried !== 'answered');
  t.equal(failed, 0, `${blueprint}: no request failed`, { failures: failures.slice(0, 10) });
}

/** A load's figures on one line. */
export function figuresOf({
  requests,
  seconds,
  strictFailures,
  standardFailures,
  latencyMs,
}: LoadReport): string {
  const failed = `failed: ${strictFailures} for a strict client, ${standardFailures} for a standard one`;
  return `${requests} requests in ${seconds.toFixed(0)} s, p99 ${latencyMs.p99.toFixed(0)} ms, ${failed}`;
}
