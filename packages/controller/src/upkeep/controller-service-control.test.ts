import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fromServiceError, toServiceError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { MemoryStore } from '../base/store/memory-store.js';
import {
  admin,
  agents,
  apply,
  blueprint,
  ended,
  fixture,
  logger,
  reconnectAs,
  start,
} from '../controller.test.support.js';
import { operations } from '../features.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { createDispatcher } from '../serve/operations/dispatcher.js';

const { signal } = new AbortController();
const running = { service: 'web', process: 'running', health: 'healthy' };
const specWith = (web: object, rollout = {}) =>
  JSON.stringify({
    cluster: 'shoal',
    rollout: { watch: '0s', ...rollout },
    services: {
      web: { blueprint: 'acting', nodes: 'all', ...web },
      db: { blueprint: 'web', nodes: ['b'] },
    },
  });

/** The service web runs on a and b. */
async function cluster(t: Test) {
  const directory = fixture(t);
  const additions = {
    acting: 'actions: [{ name: import, description: Import, command: [/bin/true] }]',
  };
  for (const [name, more] of Object.entries(additions)) {
    await mkdir(join(directory, 'blueprints', name));
    await writeFile(
      join(directory, 'blueprints', name, 'blueprint.yaml'),
      blueprint.replace('web', name) + more,
    );
  }
  const controller = await start(t, directory);
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await ended(controller, (await apply(controller, specWith({}))).revision);
  const { parts } = controller;
  for (const agent of [a, b]) agent.sendReport({ services: [running], tasks: { kinds: ['upgrade'] } });
  await until('the reports', () => parts.nodes.views().every(({ services }) => services.length > 0));
  const dispatcher = createDispatcher({ operations, parts, store: new MemoryStore(), logger, now: Date.now });
  return { controller, parts, dispatcher, a, b };
}

t.test('an outdated agent runs no action, shows no files and restarts nothing', async (t) => {
  const { controller, parts, a, b } = await cluster(t);
  for (const agent of [a, b]) await reconnectAs(controller, agent, '0.0.1');
  const refusal = {
    reason: 'node-agent-outdated',
    message: /on a runs version 0.0.1/,
    hint: /shoal upgrade/,
  };
  await t.rejects(parts.serviceControl.run({ name: 'web', action: 'import' }, admin), refusal);
  await t.rejects(parts.serviceControl.files({ name: 'web' }), refusal);
  const { nodes } = await parts.serviceControl.control({ name: 'web', command: 'restart' }, admin);
  const skipped = { status: 'skipped', message: 'the agent must be upgraded first: shoal upgrade' };
  t.match(nodes, [skipped, skipped]);
});

t.test('a restart reaches the nodes that a rolled-back revision would have left', async (t) => {
  const { controller, parts, a, b } = await cluster(t);
  a.behavior = b.behavior = 'fail';
  await ended(
    controller,
    (await apply(controller, specWith({ nodes: ['a'], params: { body: 'bad' } }))).revision,
  );
  const restart = async (more = {}) => {
    const { nodes } = await parts.serviceControl.control({ name: 'web', command: 'restart', ...more }, admin);
    await until('its end', async () => (await parts.maintenance.get())?.endedAt !== null);
    return nodes.map(({ node }) => node).sort();
  };
  t.same(await restart(), ['a', 'b']);
  t.same(await restart({ nodes: ['b'] }), ['b']);
});

t.test('a stopped service counts as unavailable in a rollout', async (t) => {
  const { controller, parts, b } = await cluster(t);
  b.sendReport({ services: [{ service: 'web', process: 'stopped', stopped: true }], draining: ['web'] });
  await until('the report', () => parts.nodes.view('b').draining.length > 0);
  const { revision } = await apply(controller, specWith({ params: { body: 'two' } }, { maxUnavailable: 1 }));
  const waits = async () => {
    const { status, message } = await parts.rollouts.get(revision);
    return status === 'succeeded' || message.includes('unavailable') ? `${status}: ${message}` : '';
  };
  await until('the rollout to wait or end', waits);
  t.match(await waits(), /^running: .*b is drained by an operator, and at most 1 may be unavailable/);
});

t.test("the end of a failed action's output reaches the caller, but not the audit log", async (t) => {
  const { dispatcher, a } = await cluster(t);
  const input = { name: 'web', action: 'import', node: 'a' };
  const call = dispatcher.call('service.run', input, admin, signal);
  const asked = () => a.received.find(({ action }) => action)?.action?.id;
  await until('the request', asked);
  const output = `${`added "Zoë" ${'\u0007ß'.repeat(400)}\n`.repeat(199)}line 200: no such parent`;
  a.send({ actionResult: { id: asked() ?? '', output, error: 'import exited with 1' } });
  t.match(await call.catch((thrown: unknown) => fromServiceError(toServiceError(thrown))), {
    message: 'Action import of web on a failed: import exited with 1',
    hint: /\nline 200: no such parent$/,
  });
  const audit = JSON.stringify(await dispatcher.audit.list(10));
  t.match(audit, 'import exited with 1');
  t.notMatch(audit, 'Zoë');
});

t.test("a service's operator can abort its restart, but not other maintenance", async (t) => {
  const { parts, dispatcher, b } = await cluster(t);
  b.sendReport({ tasks: { kinds: ['service', 'system-update'] } });
  await until('the report', () => parts.nodes.measured('b')?.tasks?.kinds.includes('service'));
  const wim = { ...admin, role: 'operator', scope: { services: ['web'] } } as const;
  const abort = () => dispatcher.call('maintenance.abort', { now: true }, wim, signal);
  const restart = (name: string) => parts.serviceControl.control({ name, command: 'restart' }, admin);
  await restart('web');
  t.match(await abort(), { status: 'aborted' });
  for (const begin of [
    () => restart('db'),
    () => parts.systemUpdates.start({ allowDowntime: true }, admin),
  ]) {
    await begin();
    await t.rejects(abort(), { code: 'permission_denied', reason: 'outside-scope' });
    await parts.maintenance.abort({ now: true });
  }
});
