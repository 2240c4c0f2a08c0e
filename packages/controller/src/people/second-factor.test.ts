import type { FactorSetupView } from '@shoal/common';
import t from 'tap';
import type { RunningController } from '../controller.js';
import { admin, fixture, start } from '../controller.test.support.js';
import { cookieIn } from '../serve/api/fake-api.test.support.js';
import { codeAt, password } from './second-factor/factors.test.support.js';

const anna = { name: 'anna', password };
const required = { secondFactor: { required: true } };

interface Body extends Partial<FactorSetupView> {
  readonly error?: { readonly reason: string };
  readonly recoveryCodes?: readonly string[];
  readonly entries?: readonly { readonly operation: string }[];
}

function clientOf({ addresses }: RunningController) {
  return async (path: string, input?: object, cookie = '') => {
    const response = await fetch(`http://${addresses.http}/api/v1${path}`, {
      headers: { cookie, 'x-shoal-csrf': '1', 'content-type': 'application/json' },
      ...(input && { method: 'POST', body: JSON.stringify(input) }),
    });
    const body = (await response.json()) as Body;
    return { status: response.status, reason: body.error?.reason, body, cookie: cookieIn(response) };
  };
}

function firstRun(controller: RunningController) {
  const token = new URL(controller.firstRunUrl ?? '').searchParams.get('token');
  return clientOf(controller)('/first-run', { ...anna, token });
}

const refused = (reason: string) => ({ reason, cookie: '' });

t.test('a session needs both factors, and attempts are audited without secrets', async (t) => {
  const controller = await start(t, fixture(t));
  const send = clientOf(controller);
  const first = await firstRun(controller);
  const { body, cookie } = await send('/login', anna, first.cookie);
  t.strictSame(body, { user: { name: 'anna', role: 'admin' } }, 'without a factor, the password is enough');
  t.equal(
    (await send('/status', undefined, first.cookie)).status,
    401,
    "the browser's previous session ends",
  );
  const secret = (await send('/account/factors', { password, kind: 'app' }, cookie)).body.app?.secret ?? '';
  await send('/account/factors/confirm', { code: codeAt(secret, Date.now()) }, cookie);

  const code = () => codeAt(secret, Date.now() + 30_000);
  t.hasStrict(await send('/login', anna), { status: 401, ...refused('second-factor-needed') });
  t.hasStrict(await send('/login', { ...anna, code: 123456 }), refused('request-body-invalid'));
  t.hasStrict(await send('/login', { ...anna, code: '' }), refused('second-factor-wrong'));
  t.hasStrict(await send('/login', { ...anna, password: 'no', code: code() }), refused('login-wrong'));
  t.hasStrict(await send('/login/challenge', { name: password, password }), refused('login-wrong'));
  const both = await send('/login', { ...anna, code: code() });

  const { entries = [] } = (await send('/audit', undefined, both.cookie)).body;
  t.match(
    entries.filter(({ operation }) => operation === 'session.login'),
    [
      { actor: 'anna', outcome: /^ok$/, input: { factor: 'app' } },
      { actor: /^$/, outcome: /^unauthenticated/ },
      { actor: 'anna', outcome: /^unauthenticated/ },
      { actor: 'anna', outcome: /Wrong code/ },
      { actor: 'anna', outcome: /^ok$/, input: { factor: 'none' } },
    ],
  );
  t.notMatch(JSON.stringify(entries), new RegExp(`${password}|${secret}`));

  const { url } = await controller.parts.people.resetPassword({ name: 'anna' }, admin);
  const link = { token: new URL(url).hash.slice(1), password };
  t.hasStrict(await send('/invitation', link), { status: 200, cookie: '' }, "a reset link doesn't log in");
  t.hasStrict(await send('/login', anna), refused('second-factor-needed'), 'and keeps the factor');
});

t.test('once a factor is required, users get a session only by setting it up', async (t) => {
  const directory = fixture(t);
  const before = await start(t, directory);
  const { cookie } = await firstRun(before);
  await before.stop();
  const controller = await start(t, directory, required);
  const send = clientOf(controller);
  t.equal((await send('/status', undefined, cookie)).status, 401, 'the earlier session has ended');
  t.hasStrict(await send('/login', anna), refused('second-factor-setup-needed'));
  t.hasStrict(await send('/login', { ...anna, code: '123456' }), refused('second-factor-setup-expired'));
  const begin = () => send('/login/first-factor', { ...anna, kind: 'app' });
  const secret = (await begin()).body.app?.secret ?? '';
  const done = await send('/login', { ...anna, code: codeAt(secret, Date.now()) });
  t.equal(done.body.recoveryCodes?.length, 10);
  t.hasStrict(await begin(), refused('not-logged-in'), "the password alone can't replace it");

  await controller.stop();
  const restarted = clientOf(await start(t, directory, required));
  t.equal((await restarted('/status', undefined, done.cookie)).status, 200);
  t.equal((await restarted('/login', { ...anna, code: codeAt(secret, Date.now() + 30_000) })).status, 200);
});

t.test('a required factor also applies to the first administrator', async (t) => {
  t.hasStrict(await firstRun(await start(t, fixture(t), required)), { status: 200, cookie: '' });
});
