import t, { type Test } from 'tap';
import type { RunCommand } from '../../host/command.js';
import { holds } from '../context/step-handler.js';
import { testContext } from './context.test.support.js';
import { withUnitControl } from './package-units.js';

const step = { type: 'package', id: 'packages-1', name: 'web', startUnits: false } as const;
const units = {
  'web.service': 'enabled',
  'web.socket': 'disabled',
  'web-clean.timer': 'enabled',
  'web-clean.service': 'static',
  'web@.service': 'disabled',
  'httpd.service': 'alias',
  'own.service': 'enabled',
};
const files = [...Object.keys(units).map((unit) => `/usr/lib/systemd/system/${unit}`), '/etc/init.d/legacy'];
const expected = ['disable', 'stop'].map(
  (verb) => `systemctl ${verb} -- web.service web.socket legacy.service`,
);

/** Prepares the step on a host that has enabled own.service. Another program enables other.service meanwhile. */
async function prepared(t: Test, lister: 'rpm' | 'dpkg-query', apply = async () => 'installed') {
  let states: Record<string, string> = { 'own.service': 'enabled' };
  const changes: string[] = [];
  const ask: RunCommand = async (command, { onLine }) => {
    const listed = Object.entries(states).filter(([, state]) => command.at(-1)?.includes(state));
    for (const line of command[0] === lister ? files : listed.map((row) => row.join(' '))) onLine?.(line);
    return { code: 0, signal: null, missing: false, timedOut: false, lines: [] };
  };
  const run: RunCommand = (command, options) => {
    changes.push(command.join(' '));
    return ask(command, options);
  };
  const undo = { name: 'web', added: ['web'], replaced: [] };
  const handler = withUnitControl({
    check: async () => holds,
    prepareUndo: async () => (lister === 'rpm' ? { ...undo, manager: 'dnf' } : { ...undo, before: null }),
    apply,
    undo: async () => 'removed',
  });
  const context = testContext({ ask, run, directory: t.testdir() });
  await handler.prepareUndo(step, context);
  states = { ...units, 'legacy.service': 'generated', 'other.service': 'enabled' };
  return { handler, context, changes };
}

for (const lister of ['dpkg-query', 'rpm'] as const)
  t.test(`${lister}: the step is done once the new services and sockets are disabled`, async (t) => {
    const { handler, context, changes } = await prepared(t, lister);
    t.equal((await handler.check(step, context)).holds, false);
    await handler.apply(step, context);
    t.strictSame(changes, expected);
    t.equal((await handler.check(step, context)).holds, true);
  });

t.test('an installation that fails halfway leaves no unit enabled', async (t) => {
  const { handler, context, changes } = await prepared(t, 'dpkg-query', () =>
    Promise.reject(new Error('disk full')),
  );
  await t.rejects(handler.apply(step, context), { message: 'disk full' });
  t.strictSame(changes, expected);
});
