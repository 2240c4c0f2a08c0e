import { createLogger, type Role, ShoalError } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { operations } from '../../features.js';
import type { ChangeRequest } from '../../observe/timeline/request-events.js';
import { createDispatcher, type Dispatcher, type OperationObservation } from './dispatcher.js';
import { createFakeParts, type FakeParts } from './fake-parts.test.support.js';
import { node, rollout, step } from './fake-views.test.support.js';

const { signal } = new AbortController();

function actor(role: Role): Actor {
  return { name: 'anna', role, door: 'grpc' };
}

interface Fixture {
  readonly parts: FakeParts;
  readonly store: MemoryStore;
  readonly dispatcher: Dispatcher;
  readonly logged: string[];
  readonly observed: OperationObservation[];
  readonly requests: ChangeRequest[];
}

function createFixture(): Fixture {
  const parts = createFakeParts();
  const store = new MemoryStore();
  const logged: string[] = [];
  const observed: OperationObservation[] = [];
  const destination = { write: (line: string) => void logged.push(line) };
  const logger = createLogger({ name: 'test', level: 'info', destination });
  const observe = (observation: OperationObservation) => void observed.push(observation);
  const requests: ChangeRequest[] = [];
  const requested = (request: ChangeRequest) => void requests.push(request);
  const dispatcher = createDispatcher({
    operations,
    parts,
    store,
    logger,
    now: () => 1000,
    observe,
    requested,
  });
  return { parts, store, dispatcher, logged, observed, requests };
}

async function outcomes({ dispatcher }: Fixture): Promise<readonly string[]> {
  return (await dispatcher.audit.list(100)).map(({ operation, outcome }) => `${operation} ${outcome}`);
}

t.test('invalid input is reported with its path, what was found and what was expected', async (t) => {
  const { dispatcher, parts } = createFixture();
  const refused = async (name: string, input: unknown, message: string) =>
    t.rejects(dispatcher.call(name, input, actor('admin'), signal), { code: 'invalid_input', message }, name);
  const wrong = 'Invalid input:';
  await refused('token.create', { uses: 0 }, `${wrong} uses: expected a number >= 1, found number 0`);
  await refused('token.create', { uses: '3' }, `${wrong} uses: expected an integer, found string "3"`);
  await refused('token.create', { use: 3 }, `${wrong} unknown key "use"; did you mean "uses"?`);
  await refused('node.get', {}, `${wrong} missing key "name"`);
  await refused('status.get', [], `${wrong} expected a mapping, found an empty list`);
  await refused('token.create', { ttl: '31d' }, 'ttl: expected 1m to 30d, found 31d');
  await refused('log.search', { since: 5, until: 4 }, 'The period ends before it begins');
  const error: unknown = await dispatcher
    .call('token.create', { uses: 0 }, actor('admin'), signal)
    .catch((e) => e);
  t.match(error, { problems: [{ path: '/uses', message: 'uses: expected a number >= 1, found number 0' }] });
  t.same(parts.asked, [], 'no part was called');
});

t.test('logs and metrics of an unknown node are refused', async (t) => {
  const { dispatcher, parts } = createFixture();
  Object.assign(parts.logs, { search: async () => ({ lines: [], truncated: false }) });
  Object.assign(parts.stats, { latest: () => [] });
  const unknown = { code: 'not_found', message: 'no node "web9"' };
  const input = { node: 'web9' };
  await t.rejects(dispatcher.call('log.search', input, actor('viewer'), signal), unknown);
  await t.rejects(dispatcher.call('stat.latest', input, actor('viewer'), signal), unknown);
  const watched = dispatcher.watch('log.watch', input, actor('viewer'), signal)[Symbol.asyncIterator]();
  await t.rejects(watched.next(), unknown);
  t.same(await dispatcher.call('log.search', { node: node.name }, actor('viewer'), signal), {
    lines: [],
    truncated: false,
  });
});

t.test('the timeline is filtered, and an unknown node without events is refused', async (t) => {
  const { dispatcher, parts } = createFixture();
  const list = (input: object) => dispatcher.call('event.list', input, actor('viewer'), signal);
  t.match(await list({ node: 'web1', kinds: ['drift'], limit: 5 }), { truncated: false });
  t.same(parts.asked.at(-1)?.input, { filter: { node: 'web1', kinds: ['drift'] }, limit: 5 });
  await t.rejects(list({ node: 'web9' }), { code: 'not_found', message: 'no node "web9"' });
  await t.rejects(list({ kinds: ['nonsense'] }), { code: 'invalid_input' });
  await t.rejects(list({ since: 5, until: 4 }), { code: 'invalid_input' });
  const follow = (input: object) =>
    dispatcher.watch('event.follow', input, actor('viewer'), signal)[Symbol.asyncIterator]().next();
  t.match(await follow({ service: 'web' }), { value: { kind: 'node-joined' } });
  t.same(parts.asked.at(-1)?.input, { service: 'web', backlog: 20 });
  await t.rejects(follow({ node: 'web9' }), { code: 'not_found' });
});

t.test('unknown operations, and calls of the wrong kind, are refused', async (t) => {
  const { dispatcher } = createFixture();
  await t.rejects(dispatcher.call('node.lst', {}, actor('viewer'), signal), {
    code: 'not_found',
    message: 'There is no operation "node.lst"; did you mean "node.list"?',
  });
  await t.rejects(dispatcher.call('event.watch', {}, actor('viewer'), signal), { code: 'invalid_input' });
  const watched = dispatcher.watch('node.list', {}, actor('viewer'), signal)[Symbol.asyncIterator]();
  await t.rejects(watched.next(), {
    code: 'invalid_input',
    message: 'node.list returns one response, not a stream',
  });
});

t.test('changes are recorded with their outcome and without secrets', async (t) => {
  const fixture = createFixture();
  const { dispatcher, parts } = fixture;
  await dispatcher.call('token.create', { ttl: '2h' }, actor('admin'), signal);
  t.match(await dispatcher.audit.list(1), [
    {
      at: 1000,
      actor: 'anna',
      door: 'grpc',
      operation: 'token.create',
      input: { ttl: '2h', uses: 1 },
      outcome: 'ok',
    },
  ]);
  parts.failNext(new ShoalError('failed_precondition', 'the node is needed'));
  await t.rejects(dispatcher.call('node.remove', { name: 'web1' }, actor('admin'), signal));
  await t.rejects(dispatcher.call('node.remove', { name: 'web1' }, actor('operator'), signal));
  t.same(await outcomes(fixture), [
    'node.remove permission_denied: This requires the role admin; anna has the role operator',
    'node.remove failed_precondition: the node is needed',
    'token.create ok',
  ]);
  t.match(
    fixture.requests.map(({ operation, input, error }) => [operation, input, error?.code]),
    [
      ['token.create', { uses: 1 }, undefined],
      ['node.remove', { name: 'web1' }, undefined],
      ['node.remove', { name: 'web1' }, 'failed_precondition'],
      ['node.remove', null, 'permission_denied'],
    ],
  );
  t.notMatch(JSON.stringify(await dispatcher.audit.list(10)), /shoal1\.secret/);
});

t.test('the audit record is written before the change', async (t) => {
  const fixture = createFixture();
  const { dispatcher, parts, store } = fixture;
  const removing = parts.nodeChanges.remove;
  let before: readonly string[] = [];
  Object.assign(parts.nodeChanges, {
    remove: async (name: string, by: Actor) => {
      before = await outcomes(fixture);
      return removing(name, by);
    },
  });
  await dispatcher.call('node.remove', { name: 'web1' }, actor('admin'), signal);
  t.same(before, ['node.remove started']);
  const asked = parts.asked.length;
  store.transact = async () => {
    throw new ShoalError('resource_exhausted', 'disk full');
  };
  await t.rejects(dispatcher.call('node.remove', { name: 'web1' }, actor('admin'), signal), {
    message: 'disk full',
  });
  t.equal(parts.asked.length, asked, "a change that can't be recorded isn't made");
});

t.test(
  'the audit record of a committed spec is part of its transaction; other outcomes are recorded separately',
  async (t) => {
    const fixture = createFixture();
    const { dispatcher, parts } = fixture;
    const spec = 'services: {secret: hunter2}';
    await dispatcher.call('spec.apply', { spec }, actor('operator'), signal);
    t.same(await outcomes(fixture), [], 'committed');
    await dispatcher.call('spec.apply', { spec, reason: 'same' }, actor('operator'), signal);
    parts.failNext(new ShoalError('conflict', 'revision 3 is newer'));
    await t.rejects(dispatcher.call('spec.apply', { spec, basedOn: 2 }, actor('operator'), signal));
    t.same(await outcomes(fixture), ['spec.apply conflict: revision 3 is newer', 'spec.apply ok']);
    const [record] = await dispatcher.audit.list(1);
    t.match(record?.input, { basedOn: 2, specHash: /^[0-9a-f]{64}$/ });
    t.notMatch(JSON.stringify(record), /hunter2/);
  },
);

t.test('unexpected errors are logged, but not sent to the caller', async (t) => {
  const { dispatcher, parts, logged, observed } = createFixture();
  parts.failNext(new TypeError('x is undefined at /secret/path'));
  await t.rejects(dispatcher.call('token.revoke', { id: 't1' }, actor('admin'), signal), {
    code: 'internal',
    message: 'Internal error in the controller',
  });
  t.match(logged.join(''), /x is undefined/);
  t.match(observed, [{ operation: 'token.revoke', door: 'grpc', code: 'internal', stream: false }]);
});

t.test('event.watch starts with all nodes and misses no later change', async (t) => {
  const { dispatcher, parts } = createFixture();
  const abort = new AbortController();
  const events = dispatcher.watch('event.watch', {}, actor('viewer'), abort.signal)[Symbol.asyncIterator]();
  const first = await events.next();
  parts.emit({ type: 'node-removed', name: 'web1' });
  t.same(first.value, { type: 'node', node });
  t.same((await events.next()).value, { type: 'node-removed', name: 'web1' });
  const last = events.next();
  abort.abort();
  t.equal((await last).done, true);
  t.equal(parts.readers(), 0);
});

t.test('rollout.watch returns one rollout until it ends', async (t) => {
  const { dispatcher, parts } = createFixture();
  const watched = dispatcher.watch('rollout.watch', { revision: 2 }, actor('viewer'), signal);
  const later = { ...step, kind: 'done', at: 6 };
  const done = { ...rollout, status: 'succeeded' } as const;
  const received: unknown[] = [];
  for await (const event of watched) {
    received.push(event);
    if (received.length !== 2) continue;
    parts.emit({ type: 'step', event: step });
    parts.emit({ type: 'step', event: { ...step, revision: 9 } });
    parts.emit({ type: 'step', event: later });
    parts.emit({ type: 'rollout', rollout: { ...done, revision: 9 } });
    parts.emit({ type: 'rollout', rollout: done });
  }
  t.same(received, [
    { type: 'step', event: step },
    { type: 'rollout', rollout },
    { type: 'step', event: later },
    { type: 'rollout', rollout: done },
  ]);
  t.equal(parts.readers(), 0);
  const missing = dispatcher.watch('rollout.watch', { revision: 7 }, actor('viewer'), signal);
  await t.rejects(missing[Symbol.asyncIterator]().next(), { code: 'not_found' });
  t.equal(parts.readers(), 0, 'also after a refusal');
});

t.test('a flood of changes that are refused after their start becomes a count', async (t) => {
  const { dispatcher, parts } = createFixture();
  for (let attempt = 0; attempt < 300; attempt += 1) {
    parts.failNext(new ShoalError(attempt < 50 ? 'outside-scope' : 'login-rate-limited', 'no'));
    await dispatcher.call('node.remove', { name: 'web1' }, actor('admin'), signal).catch(() => undefined);
  }
  await dispatcher.audit.flush();
  const entries = await dispatcher.audit.list(1000);
  t.equal(entries.length, 111);
  t.match(entries[0], { count: 190, result: 'refused' });
});
