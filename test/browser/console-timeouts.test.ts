import { test } from 'tap';
import { loadLogic } from './console-logic.js';

const { call } = await loadLogic<{ call(name: string, input: object): Promise<unknown> }>([
  'data/api/operations',
]);

const operations = [
  { name: 'spec.apply', http: 'POST /apply' },
  { name: 'spec.plan', http: 'POST /plan' },
];

test('a change without an answer may have been committed', async (t) => {
  let answer = async (): Promise<Response> => new Response('', { status: 504 });
  t.capture(globalThis, 'fetch', async (path) =>
    path === '/api/v1/operations' ? Response.json({ operations }) : answer(),
  );
  const unknown = { message: /may have been committed/, hint: /Revisions/ };
  await t.rejects(call('spec.apply', {}), unknown, 'a proxy gave up');
  await t.rejects(call('spec.plan', {}), { message: /504\.$/ }, 'a plan commits nothing');
  answer = () => Promise.reject(new TypeError('Failed to fetch'));
  await t.rejects(call('spec.apply', {}), unknown, 'the browser gave up');
  const error = { code: 'unavailable', reason: 'leader-unavailable', message: 'No leader' };
  answer = async () => Response.json({ error }, { status: 503 });
  await t.rejects(call('spec.apply', {}), { message: /^No leader$/ }, 'the controller knows better');
});
