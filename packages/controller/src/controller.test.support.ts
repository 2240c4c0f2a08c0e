import { join } from 'node:path';
import { createLogger, isRolloutEnded, type Logger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import type { Actor } from './base/callers/actor.js';
import { type ControllerOptions, type RunningController, startController } from './controller.js';
import { enroll, FakeAgent } from './serve/link/fake-agent.test.support.js';

/** The actor of requests in tests. */
export const admin: Actor = { name: 'ann', role: 'admin', door: 'grpc' };
/** Logs nothing. */
export const logger: Logger = createLogger({ name: 'controller', level: 'silent' });

/** A blueprint `web` with one parameter, `body`. */
export const blueprint = `name: web
version: 1.0.0
description: a service for tests
parameters:
  body: {type: string, description: what it serves, default: hello}
steps:
  - {id: conf, type: file, path: /tmp/web.conf, content: "{{ params.body }}"}
process: {command: [/bin/true]}
`;
/** A spec with `web` on every node. `extra`: additional lines. */
export const specOf = (body: string, extra = ''): string =>
  `cluster: shoal\nservices:\n  web:\n    blueprint: web\n    nodes: all\n    params: {body: ${body}}\n${extra}`;

/** A spec with `web` and `api` on every node. */
export const twoServices = (web: string, api: string, strategy = 'one-by-one'): string =>
  specOf(
    web,
    `  api: { blueprint: api, nodes: all, params: { body: ${api} } }\nrollout: { strategy: ${strategy} }\n`,
  );

/** Options of a controller with free ports and its data below `directory`. */
export function options(directory: string, config: ControllerOptions['config'] = {}): ControllerOptions {
  return {
    logger,
    config: {
      dataDir: join(directory, 'data'),
      http: { listen: '127.20.0.1:0' },
      grpc: { listen: '127.20.0.1:0' },
      gossip: { listen: '127.20.0.1:0' },
      blueprints: [join(directory, 'blueprints')],
      ...config,
    },
  };
}

/** A controller that is stopped with the test. */
export async function start(
  t: Test,
  directory: string,
  config?: ControllerOptions['config'],
): Promise<RunningController> {
  const controller = await startController(options(directory, config));
  t.teardown(() => controller.stop());
  return controller;
}

/** A directory with the blueprint, under each of these names. */
export function fixture(t: Test, names: readonly string[] = ['web']): string {
  // Unless a teardown is registered first, tap deletes the directory while controllers still write to it.
  t.teardown(() => undefined);
  return t.testdir({
    blueprints: Object.fromEntries(
      names.map((name) => [name, { 'blueprint.yaml': blueprint.replaceAll('web', name) }]),
    ),
  });
}

/** Enrolled and connected agents. */
export async function agents(
  t: Test,
  controller: RunningController,
  names: readonly string[],
): Promise<FakeAgent[]> {
  const { token } = await controller.parts.tokens.create({
    ttlMs: 60_000,
    uses: names.length,
    createdBy: 'ann',
  });
  const made: FakeAgent[] = [];
  for (const name of names) {
    const agent = new FakeAgent(
      controller.addresses.grpc,
      await enroll(controller.addresses.grpc, token, name),
    );
    t.teardown(() => agent.close());
    await agent.connect();
    made.push(agent);
  }
  await until(
    'all linked',
    () => controller.parts.nodes.views().filter((node) => node.connected).length === names.length,
  );
  return made;
}

/** Connects the agent again, as this version. */
export async function reconnectAs(
  { parts }: RunningController,
  agent: FakeAgent,
  version: string,
): Promise<void> {
  const view = () => parts.nodes.view(agent.identity.node);
  agent.disconnect();
  await until('the link to close', () => !view().connected);
  agent.version = version;
  await agent.connect();
  await until('its hello', () => view().agentVersion === version);
}

/** Applies a spec. */
export const apply = (
  controller: RunningController,
  spec: string,
  basedOn?: number,
): Promise<{ revision: number; changed: boolean }> =>
  controller.parts.specChanges.apply(
    {
      spec,
      file: 'cluster.yaml',
      reason: 'test',
      confirmed: true,
      ...(basedOn === undefined ? {} : { basedOn }),
    },
    admin,
  );
/** Waits until a rollout has ended. */
export const ended = (controller: RunningController, revision: number): Promise<unknown> =>
  until(`rollout ${revision} ends`, async () =>
    isRolloutEnded((await controller.parts.rollouts.get(revision)).status),
  );
/** Waits until a canary can be promoted. */
export const awaitsPromotion = (
  { parts }: Pick<RunningController, 'parts'>,
  revision: number,
): Promise<unknown> =>
  until(`canary ${revision} waits`, () => parts.rollouts.find(revision)?.status === 'awaiting-promotion');
