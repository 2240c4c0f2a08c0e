// Every operation through REST and through its typed method, with generated inputs and outputs.
import { isDeepStrictEqual } from 'node:util';
import t from 'tap';
import { operations } from '../../features.js';
import type { AnyOperation } from '../../records/feature/rows.js';
import { createFakeApi } from '../api/fake-api.test.support.js';
import { operationSchemas, viewSchemas } from '../operations/generated/schemas.js';
import {
  decodeMessage,
  encodeJson,
  readTyped,
  type TypedMethod,
  typedMethods,
} from './client.test.support.js';
import type { Schema } from './messages.js';
import { openTypedTransport } from './typed-transport.test.support.js';

const rounds = 6;
let seed = 41;
function pick<T>(choices: readonly T[]): T {
  seed = (seed * 48_271) % 2_147_483_647;
  return choices[seed % choices.length] as T;
}

const texts = [
  'web1',
  'Zoë 🐟 "x" & y',
  '1.2.0',
  'beef1234',
  '25%',
  '0'.repeat(64),
  'web@1.0.0',
  '/admin',
  '192.0.2.7',
  'BCDF-GHJK',
];
const freeValues = [null, 'text', 1.5, false, [1, [], { a: null }], { '': { deep: ['x'] } }];

/** A value for a schema. Inputs follow its limits where that is easy, and avoid what a query can't express. */
function generate(
  schema: Schema & { pattern?: string; minimum?: number; minLength?: number },
  isInput: boolean,
  isFull: boolean,
): unknown {
  const next = (inner: Schema) => generate(inner, isInput, isFull);
  const { $ref, anyOf, oneOf, type, format, items, properties, additionalProperties: values } = schema;
  if ($ref !== undefined) return next(viewSchemas[$ref.replace(/.*\//, '')] ?? {});
  if (anyOf !== undefined) return next(isFull ? (anyOf[0] as Schema) : pick(anyOf));
  if (oneOf !== undefined) return next(pick(oneOf));
  if (schema.enum !== undefined || schema.const !== undefined) return schema.const ?? pick(schema.enum ?? []);
  if (items?.type === 'number' && schema.maxItems === 2) return [1_800_000_000_123, pick([0, -0.25])];
  if (items !== undefined)
    return Array.from({ length: pick(isInput || isFull ? [1, 2] : [0, 1]) }, () => next(items));
  if (properties !== undefined) {
    const chosen = Object.entries(properties).filter(
      ([key]) => isFull || schema.required?.includes(key) || pick([true, false]),
    );
    return Object.fromEntries(chosen.map(([key, property]) => [key, next(property)]));
  }
  if (type === 'object') return { 'a.b': next(values || {}), ö: next(values || {}) };
  if (format === 'duration-text') return pick(['1h30m', '2d', '1m500ms']);
  if (format === 'epoch-ms') return pick([0, 999, 1_800_000_000_123]);
  if (schema.contentEncoding === 'base64') return pick(['AP8=', btoa('ops@web-4')]);
  if (type === 'integer')
    return isInput ? (schema.minimum ?? 0) + pick([0, 1, 2]) : pick([0, 7, 2 ** 40 + 1]);
  if (type === 'number') return pick([0, -0.25, 1e21]);
  if (type === 'boolean') return pick([true, false]);
  if (type === 'null') return null;
  if (type !== 'string') return pick(freeValues);
  const fitting = texts.filter(
    (text) => text.length >= (schema.minLength ?? 0) && new RegExp(schema.pattern ?? '').test(text),
  );
  return pick([...(fitting.length > 0 ? fitting : texts), ...(isInput ? [] : [''])]);
}

const api = await createFakeApi(t, {});
const typed = await openTypedTransport(t, api.dispatcher);
const cookie = await api.cookieOf('admin');
/** The inputs that reached the dispatcher, and the output that replaces its own. */
const seen: { inputs: unknown[]; output?: unknown } = { inputs: [] };
const { call, watch } = api.dispatcher;
api.dispatcher.call = async (name, input, ...rest) => {
  seen.inputs.push(input);
  return seen.output ?? call(name, input, ...rest);
};
api.dispatcher.watch = async function* (name, input, ...rest) {
  seen.inputs.push(input);
  yield* seen.output === undefined ? watch(name, input, ...rest) : [seen.output];
};

/** The first output, or the error. */
async function rest(
  { http, stream }: AnyOperation,
  input: object,
): Promise<{ output?: unknown; error?: object }> {
  const entries = Object.entries(input).filter(([key]) => !http.path.split('/').includes(`:${key}`));
  const path = http.path.replaceAll(/:(\w+)/g, (_, key) => encodeURIComponent(Reflect.get(input, key)));
  const query = new URLSearchParams(
    entries.flatMap(([key, value]) => [value].flat().map((item): [string, string] => [key, String(item)])),
  );
  const response = await (http.method === 'GET'
    ? api.request(`/api/v1${path}?${query}`, { cookie })
    : api.request(`/api/v1${path}`, { method: 'POST', cookie, body: Object.fromEntries(entries) }));
  if (!response.ok) {
    const { code, reason, message } = ((await response.json()) as { error: Record<string, string> }).error;
    return { error: { code, reason: reason?.replace('_', '-'), message: message?.slice(0, 100) } };
  }
  if (!stream) return { output: await response.json() };
  let text = '';
  for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    const [, data] = /^data: (.*)\n/m.exec(text) ?? [];
    if (data !== undefined) return { output: JSON.parse(data) };
  }
  return {};
}

/** Returns whether it succeeded. */
async function compare(
  row: AnyOperation,
  input: object,
  output: unknown,
  faults: unknown[],
): Promise<boolean> {
  const { response } = typedMethods.get(row.name) as TypedMethod;
  Object.assign(seen, { inputs: [], output });
  // Too many refusals in one minute would be refused for that.
  api.clock.now += 61_000;
  const byRest = await rest(row, input);
  const { outputs, error } = await readTyped(typed(row.name, input), () => true);
  const wanted = byRest.error ?? decodeMessage(response, encodeJson(response, byRest.output));
  const found =
    error === undefined
      ? outputs[0]
      : { code: error.code, reason: error.reason, message: error.message.slice(0, 100) };
  if (!isDeepStrictEqual(seen.inputs, [input, input])) faults.push({ input, received: seen.inputs });
  if (!isDeepStrictEqual(found, wanted)) faults.push({ input, found, wanted });
  return error === undefined;
}

t.test('the .proto files have a method for each operation', async (t) => {
  const streams = Object.fromEntries([...typedMethods].map(([name, { isStream }]) => [name, isStream]));
  t.strictSame(streams, Object.fromEntries(operations.map(({ name, stream }) => [name, stream])));
});

let succeeded = 0;
for (const row of operations) {
  t.test(`${row.name} gets the same input and gives the same answer`, async (t) => {
    const { input, output } = operationSchemas[row.name];
    const faults: unknown[] = [];
    for (let round = 0; round < rounds; round += 1) {
      const request = generate(input, true, round === 0) as object;
      succeeded += Number(await compare(row, request, undefined, faults));
      await compare(row, request, generate(output, false, round === 0), faults);
    }
    t.strictSame(faults.slice(0, 1), []);
  });
}

t.test('most generated inputs are valid, and some are refused', async (t) => {
  const all = operations.length * rounds;
  t.comment(
    `${operations.length} operations, ${all} generated inputs (${succeeded} valid) and as many generated outputs`,
  );
  t.ok(succeeded > 0.7 * all && succeeded < all);
});
