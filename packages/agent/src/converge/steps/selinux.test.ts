import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import type { RunCommand } from '../../host/command.js';
import { testContext } from './context.test.support.js';
import { applyStep, checkStep, prepareStep, undoStep } from './run-step.js';

const directory = t.testdir();
const step = {
  type: 'selinux',
  id: 'selinux',
  booleans: ['httpd_setrlimit'],
  ports: [80, 8081, 8404],
  portTypes: ['http_port_t'],
} as const;
const localPorts = 'semanage port --locallist --list';

/** A host that only records its commands. Those that contain `failing` fail. */
function host(failing?: string) {
  const answers: Record<string, string[]> = {
    'semanage boolean --list': ['httpd_setrlimit (on , off) Allow httpd to setrlimit'],
    'semanage port --list': ['http_port_t tcp 80, 443', 'transproxy_port_t tcp 8081'],
  };
  const commands: string[] = [];
  const ask: RunCommand = async (command, { onLine }) => {
    const text = command.join(' ');
    const lines = answers[text] ?? [];
    for (const line of lines) onLine?.(line);
    const code = failing !== undefined && text.includes(failing) ? 1 : 0;
    return { code, lines, signal: null, missing: false, timedOut: false };
  };
  const run: RunCommand = (command, options) => {
    commands.push(command.join(' '));
    return ask(command, options);
  };
  return { context: testContext({ directory, ask, run }), commands, answers };
}

/** Makes the agent see itself as root on a host with or without SELinux. */
function pretend(t: Test, hasSelinux: boolean): void {
  const { existsSync } = fs;
  t.capture(fs, 'existsSync', (path: string) =>
    /^\/(sys\/fs|etc)\/selinux\//.test(path) ? hasSelinux : existsSync(path),
  );
  t.intercept(process, 'getuid', { value: () => 0 });
  syncBuiltinESMExports();
}
t.beforeEach(syncBuiltinESMExports);

t.test('booleans are saved, and ports are added or modified', async (t) => {
  const { context, commands } = host();
  t.match(await checkStep(step, context), { holds: false, difference: 'port 8081 -> http_port_t' });
  await applyStep(step, context);
  t.strictSame(commands, [
    'setsebool -P httpd_setrlimit=on',
    'semanage port --modify --type=http_port_t --proto=tcp 8081',
    'semanage port --add --type=http_port_t --proto=tcp 8404',
  ]);
});

t.test('a step that failed halfway is undone as far as it got', async (t) => {
  const { context, commands, answers } = host('8404');
  const undo = await prepareStep(step, context);
  await t.rejects(applyStep(step, context), { message: /semanage exited with 1/ });
  answers[localPorts] = ['http_port_t tcp 80, 8081'];
  commands.length = 0;
  await undoStep({ type: 'selinux', undo }, context);
  t.strictSame(commands, [
    'semanage port --delete --proto=tcp 8081',
    'setsebool -P httpd_setrlimit=off',
    'setsebool httpd_setrlimit=on',
  ]);
});

t.test('without semanage, a plan still works, and the step names the package', async (t) => {
  const { context } = host('command -v');
  t.match(await checkStep(step, context), { holds: false });
  await t.rejects(prepareStep(step, context), { message: /policycoreutils-python-utils/ });
});

const link = {
  type: 'link',
  id: 'link',
  path: join(directory, 'site'),
  target: 'other',
  notify: 'reload',
} as const;

t.test("what a step writes gets the policy's label, or the step fails", async (t) => {
  pretend(t, true);
  const { context, commands } = host();
  await applyStep(link, context);
  t.strictSame(commands, [`restorecon -i ${link.path}`]);
  await t.rejects(applyStep(link, host('restorecon').context), { message: /can't set the SELinux label/ });
});

t.test('without SELinux, nothing is labeled', async (t) => {
  pretend(t, false);
  const { context, commands } = host();
  await applyStep(link, context);
  t.strictSame(commands, []);
});
