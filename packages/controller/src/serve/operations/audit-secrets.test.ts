import { createLogger, type JsonSchema, ShoalError } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { operations } from '../../features.js';
import { createDispatcher } from './dispatcher.js';
import { createFakeParts } from './fake-parts.test.support.js';
import { operationSchemas, viewSchemas } from './generated/schemas.js';

const marker = 'PLANTED1';
const secretField =
  /password|secret|token|code|link|key|value|text|spec|files|archive|response|current|grep/i;
const texts = ['web1', '1h', '1.2.0', 'beef1234', '25%', '0'.repeat(64), 'web@1.0.0', '/admin'];

/** A valid value with all optional fields. Texts in secret fields are the marker. */
function sample(schema: JsonSchema, isSecret = false): unknown {
  const { $ref, anyOf, enum: choices, type, items, properties, pattern, minimum, minLength = 0 } = schema;
  if (typeof $ref === 'string') return sample(viewSchemas[$ref.split('/').at(-1) ?? ''] ?? {}, isSecret);
  if (Array.isArray(anyOf)) return sample(anyOf[0], isSecret);
  if (Array.isArray(choices)) return choices[0];
  if ('const' in schema) return schema['const'];
  if (type === 'array') return [sample(items as JsonSchema, isSecret)];
  if (type === 'boolean') return true;
  if (type === 'integer' || type === 'number') return minimum ?? 1;
  if (type === 'object') {
    if (properties === undefined) return isSecret ? { file: marker } : {};
    const fields = Object.entries(properties as Record<string, JsonSchema>);
    return Object.fromEntries(
      fields.map(([name, field]) => [
        name,
        sample(field, isSecret || secretField.test(name) || field['writeOnly'] === true),
      ]),
    );
  }
  return isSecret
    ? marker
    : texts.find((text) => text.length >= Number(minLength) && new RegExp(String(pattern ?? '')).test(text));
}

const admin: Actor = { name: 'ann', role: 'admin', door: 'http', credential: { kind: 'session', id: 's' } };
const logger = createLogger({ name: 'test', level: 'silent' });
const { signal } = new AbortController();

function createFixture() {
  const store = new MemoryStore();
  const dispatcher = createDispatcher({ operations, parts: createFakeParts(), store, logger, now: () => 1 });
  const stored = async () => Buffer.concat((await store.list('audit/')).map(({ value }) => value)).toString();
  return { dispatcher, stored };
}

t.test('no operation records a secret from its input, its output or its errors', async (t) => {
  for (const row of operations) {
    const { dispatcher, stored } = createFixture();
    const input = sample(operationSchemas[row.name].input) as object;
    const quoted = JSON.stringify(input);
    let reached = 0;
    const attempt = async (given: unknown, error?: Error, actor = admin) => {
      const run = async () => {
        reached += 1;
        if (error !== undefined) throw error;
        return { token: marker };
      };
      const watch = async function* () {
        yield await run();
      };
      const original = { ...row };
      Object.assign(row, { run, watch });
      const answer = row.stream
        ? dispatcher.watch(row.name, given, actor, signal)[Symbol.asyncIterator]().next()
        : dispatcher.call(row.name, given, actor, signal);
      await answer.catch(() => undefined);
      Object.assign(row, original);
    };
    await attempt(input);
    await attempt(input, new Error(marker));
    await attempt(input, new ShoalError('invalid_input', quoted.replaceAll(marker, marker.slice(0, -1))));
    await attempt(input, new ShoalError('conflict', quoted));
    await attempt(input, new ShoalError('permission_denied', quoted));
    t.equal(reached, 5, `${row.name} accepts ${quoted}`);
    await attempt(input, undefined, { ...admin, role: 'viewer' });
    await attempt(marker);
    await attempt({ ...input, [marker]: marker });
    for (const name of Object.keys(input)) await attempt({ ...input, [name]: [[marker]] });
    t.match(await stored(), row.name);
    t.notMatch(await stored(), /PLANTED/, row.name);
  }
});

t.test('secrets that are pasted into the wrong field are redacted', async (t) => {
  const { dispatcher, stored } = createFixture();
  const starts = ['shoal1.', 'shoal_api_', 'eyJ', 'AGE-SECRET-KEY-1', '/first-run?token=', '/invitation#'];
  for (const start of starts)
    await dispatcher.call('token.revoke', { id: start + marker.repeat(5) }, admin, signal);
  t.equal((await stored()).match(/\[redacted\]/g)?.length, starts.length);
  t.notMatch(await stored(), /PLANTED/);
});
