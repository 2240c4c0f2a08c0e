import { isRolloutEnded } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { type RunningController, startController } from '../controller.js';
import { admin, options } from '../controller.test.support.js';
import { enroll, FakeAgent } from '../serve/link/fake-agent.test.support.js';

const blueprint = `name: app
version: 9.0.0
description: a service for tests
parameters:
  port: { type: integer, default: 8080, description: its port }
steps: [{ type: service, id: service }]
process: { unit: app.service }
ports: [{ name: http, port: "{{ params.port }}" }]
`;

/** A controller with nodes of 4 GiB, and the blueprints `app` and `db`. */
export interface CountedCluster {
  readonly controller: RunningController;
  agent(name: string): FakeAgent;
  join(name: string, site?: string): Promise<void>;
  /** The nodes that were last told to run a service. */
  running(service: string): string[];
  /** Waits until the rollout of a revision has ended, and returns its status. */
  settled(revision: number): Promise<string>;
}

/** A spec with these services, each written as a YAML mapping without braces. The blueprint is `app` by default. */
export function specWith(services: Readonly<Record<string, string>>, more = ''): string {
  const lines = Object.entries(services).map(
    ([name, keys]) => `  ${name}: { ${keys.includes('blueprint') ? '' : 'blueprint: app, '}${keys} }\n`,
  );
  return `cluster: shoal\nservices:\n${lines.join('')}${more}`;
}

/** `sites`: the site of each node. `blueprints`: more of them, by name. */
export async function countedCluster(
  t: Test,
  sites: Readonly<Record<string, string>>,
  blueprints: Readonly<Record<string, string>> = {},
): Promise<CountedCluster> {
  t.teardown(() => undefined);
  const all = { app: blueprint, db: `${blueprint.replaceAll('app', 'db')}peers: {}\n`, ...blueprints };
  const directory = t.testdir({
    blueprints: Object.fromEntries(
      Object.entries(all).map(([name, text]) => [name, { 'blueprint.yaml': text }]),
    ),
  });
  const vendor = await TestVendor.create();
  const controller = await startController({ ...options(directory), trustedLicenseKeys: vendor.trust });
  t.teardown(() => controller.stop());
  await controller.parts.license.install(await vendor.issue({ id: 'L-1', tier: 'premium' }), admin);
  const { tokens, nodes, rollouts } = controller.parts;
  const agents = new Map<string, FakeAgent>();
  const cluster: CountedCluster = {
    controller,
    agent: (name) => agents.get(name) as FakeAgent,
    async join(name, site = 'default') {
      const { token } = await tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
      const { grpc } = controller.addresses;
      const agent = new FakeAgent(grpc, await enroll(grpc, token, name, site));
      t.teardown(() => agent.close());
      agent.facts = { memoryBytes: String(4 * 1024 ** 3), arch: 'x64' };
      agents.set(name, agent);
      await agent.connect(site);
      await until(`${name} has reported`, () => nodes.view(name).status !== 'new');
    },
    running: (service) =>
      [...agents]
        .filter(([, { offers }]) => offers.at(-1)?.services.some(({ name }) => name === service))
        .map(([name]) => name),
    async settled(revision) {
      const status = () =>
        rollouts.get(revision).then(
          (found) => found.status,
          () => 'running' as const,
        );
      await until(`rollout ${revision} ends`, async () => isRolloutEnded(await status()));
      return status();
    },
  };
  for (const [name, site] of Object.entries(sites)) await cluster.join(name, site);
  return cluster;
}

/** The same without the test's own blueprint `app`, which hides the built-in one. */
export function builtinCluster(t: Test, sites: Readonly<Record<string, string>>): Promise<CountedCluster> {
  return countedCluster(t, sites, { app: blueprint.replaceAll('app', 'other') });
}
