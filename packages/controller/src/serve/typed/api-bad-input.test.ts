import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { operations } from '../../features.js';
import { createFakeApi } from '../api/fake-api.test.support.js';
import { logLine } from '../operations/fake-views.test.support.js';
import { buildApi } from './api.js';
import { encodeJson, readTyped, type TypedMethod, typedMethods } from './client.test.support.js';
import { decode } from './decode.js';
import { fieldNumbers } from './field-numbers.js';
import { openTypedTransport } from './typed-transport.test.support.js';

const api = await createFakeApi(t, {});
const typed = await openTypedTransport(t, api.dispatcher);
const ask = (operation: string, input: unknown) => readTyped(typed(operation, input), () => true);
const bytesOf = (operation: string, input: object) =>
  encodeJson((typedMethods.get(operation) as TypedMethod).request, input);

const mistakes: readonly (readonly [string, string, unknown, string, RegExp])[] = [
  ['a missing text', 'node.get', {}, 'name', /name/],
  ['a missing count, which is not 0', 'service.scale', { name: 'web' }, 'count', /count/],
  ['a number out of range', 'spec.apply', { spec: 'a', basedOn: -1 }, 'based_on', /-1/],
  ['a field in a list', 'addition.create', { hosts: [{ host: 'a' }, { host: '' }] }, 'hosts[1].host', /host/],
  ['an empty list, which is not "all"', 'system-update.start', { nodes: [] }, 'nodes', /1/],
  [
    'an empty scope, which is not none',
    'api-token.create',
    { name: 'ci', role: 'viewer', scope: { sites: [] } },
    'scope.sites',
    /1/,
  ],
  ['a duration out of range', 'under-attack.start', { forMs: 5 }, 'duration', /1000/],
  ['a negative duration', 'under-attack.stop', { pauseMs: -1000 }, 'pause', /0s or more/],
  ['an unknown value of an enum', 'spec.apply', Buffer.of(10, 1, 97, 40, 99), 'strategy', /number 99/],
  ['an unknown field', 'node.get', Buffer.of(10, 1, 97, 120, 1), '', /number 15.*newer/],
  ['a text that is not UTF-8', 'node.get', Buffer.of(10, 1, 255), 'name', /UTF-8/],
  ['a number instead of a text', 'node.get', Buffer.of(8, 1), 'name', /found a number/],
  ['a message that was cut off', 'node.get', Buffer.of(10, 9, 97), '', /protobuf/],
];
for (const [what, operation, input, field, description] of mistakes) {
  t.test(`${what} is an invalid argument, with the path of its field`, async (t) => {
    const before = api.parts.asked.length;
    const { error } = await ask(operation, input);
    t.match(error, { code: 'invalid_input', violations: [{ description }] });
    t.equal(error?.violations[0]?.field, field);
    t.equal(api.parts.asked.length, before);
  });
}

t.test('an error has its reason and hint, and mistakes in a spec their place', async (t) => {
  t.match((await ask('node.get', { name: 'web9' })).error, { code: 'not_found', hint: 'did you mean web1?' });
  const problem = {
    message: 'ü'.repeat(200),
    path: '/name',
    position: { file: 'c.yaml', line: 2, column: 3 },
  };
  api.parts.failNext(
    new ShoalError('spec-invalid', 'ü'.repeat(5000), { problems: Array(100).fill(problem) }),
  );
  const { error } = await ask('spec.plan', { spec: 'a' });
  t.match(error, { reason: 'spec-invalid', violations: [{ field: 'spec', description: /^c.yaml:2:3: ü/ }] });
  t.ok(JSON.stringify(error).length < 3000, 'it fits into the trailers');
});

t.test('an oversized request is refused before it is decoded', async (t) => {
  const { error } = await ask('spec.apply', Buffer.alloc(4 * 1024 * 1024 + 1, 255));
  t.match(error, { code: 'invalid_input', reason: 'body-too-large' });
});

t.test('free-form values have a limit on their depth', async (t) => {
  let passkey: object = {};
  for (let depth = 0; depth < 17; depth += 1) passkey = { a: [passkey] };
  t.match((await ask('account.factor.confirm', { passkey })).error, {
    violations: [{ field: 'passkey', description: /levels/ }],
  });
});

t.test('damaged requests are decoded or refused, and nothing else', async (t) => {
  const { methods } = buildApi(operations, fieldNumbers);
  const samples = Object.entries({
    'account.factor.add': { kind: 'app', password: 'x', passkey: { a: [1, null, { b: true }] } },
    'api-token.create': { name: 'ci', role: 'viewer', ttl: '1h', scope: { sites: ['a', 'b'] } },
    'blueprint.add': { files: { a: 'b' }, archive: 'AP8=' },
    'event.list': { since: 1234, kinds: ['alert'], limit: 3 },
  }).map(([name, input]) => ({ request: methods.get(name)?.request, bytes: bytesOf(name, input) }));
  let seed = 1;
  const random = (below: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % below;
  };
  const outcomes = new Set<string>();
  for (const { request, bytes } of samples) {
    for (let round = 0; request !== undefined && round < 2000; round += 1) {
      const damaged = Buffer.from(bytes.subarray(0, bytes.length - random(3)));
      for (let count = random(3); count > 0; count -= 1) damaged[random(damaged.length)] = random(256);
      try {
        outcomes.add(typeof decode(request, damaged));
      } catch (thrown) {
        outcomes.add(ShoalError.from(thrown).reason);
      }
    }
  }
  t.strictSame([...outcomes].sort(), ['input-invalid', 'object']);
});

t.test('a text that was cut inside a character arrives as valid UTF-8', async (t) => {
  t.intercept(api.parts.logs, 'search', {
    value: async () => ({ lines: [{ ...logLine, line: 'a🐟'.slice(0, 2) }], truncated: false }),
  });
  t.match((await ask('log.search', {})).outputs, [{ lines: [{ line: /^a\ufffd$/ }] }]);
});

t.test(
  "a client that doesn't read stops its stream's source, and a deadline or its leaving ends it",
  async (t) => {
    const source = { made: 0, open: 0 };
    const follow = async function* () {
      source.open += 1;
      try {
        for (; source.made < 100_000; source.made += 1) yield { ...logLine, line: 'x'.repeat(10_000) };
      } finally {
        source.open -= 1;
      }
    };
    t.intercept(api.parts.logs, 'follow', { value: follow });
    const call = typed('log.watch', {}).on('error', () => undefined);
    await once(call, 'readable');
    // Other calls share the connection, so their round trips show that nothing more is on its way.
    for (let before = -1; before !== source.made; await nextTurn()) {
      before = source.made;
      for (let trip = 0; trip < 5; trip += 1) await ask('whoami.get', {});
    }
    t.ok(source.made < 200, `${source.made} lines were made`);
    call.cancel();
    await until('the end of the source', () => source.open === 0);
    const { error } = await readTyped(typed('event.watch', {}, 200));
    t.equal(error?.code, 'deadline_exceeded');
    await until('the end of the subscription', () => api.parts.readers() === 0);
  },
);

t.test('a caller can have 50 streams open', async (t) => {
  const calls = Array.from({ length: 50 }, () => typed('event.watch', {}).on('error', () => undefined));
  await Promise.all(calls.map((call) => once(call, 'data')));
  t.match((await ask('event.watch', {})).error, { code: 'resource_exhausted', reason: 'streams-too-many' });
  for (const call of calls) call.cancel();
  await until('their end', () => api.parts.readers() === 0);
  t.match(await ask('event.watch', {}), { outputs: [{ type: 'TYPE_NODE' }] });
});

t.test('numbers stay when fields are added or removed', async (t) => {
  const { methods, numbers } = buildApi(operations, { NodesDrainRequest: 'gone service' });
  t.match(methods.get('node.drain')?.request, {
    fields: [
      { name: 'name', number: 3 },
      { name: 'service', number: 2 },
    ],
    reserved: [1],
  });
  t.equal(numbers['NodesDrainRequest'], 'gone service name');
});
