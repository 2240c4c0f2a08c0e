import { join } from 'node:path';
import { Command } from 'commander';
import { t } from 'tap';
import { contextOf } from '../../terminal/context.js';
import { targetsOf, withHostOptions } from './options.js';

const directory = t.testdir({
  'utf16.csv': Buffer.from('\uFEFFName\tUser\r\na\troot\r\nb\t\r\n', 'utf16le'),
  'latin1.csv': Buffer.from('name;site\na;Köln\n', 'latin1'),
  large: 'a\n'.repeat(600_000),
});
const file = (name: string) => ['--file', join(directory, name)];

function targets(...args: string[]) {
  const command = withHostOptions(new Command()).parse(args, { from: 'user' });
  return targetsOf(contextOf(command), command.args, command.opts());
}

t.test('flags apply where a host has no value of its own, and names select from a list', async (t) => {
  t.strictSame(await targets('a', '--ssh', 'ops@x', '--port', '2'), [
    { name: 'a', host: 'x', user: 'ops', port: 2 },
  ]);
  t.match(await targets(...file('utf16.csv'), '--user', 'ops'), [{ user: 'root' }, { user: 'ops' }]);
  t.strictSame(await targets('b', ...file('utf16.csv')), [{ name: 'b', host: 'b' }]);
});

t.test('wrong arguments and files are explained', async (t) => {
  for (const [message, ...args] of [
    ['No host is given'],
    ['--ssh is for one host', 'a', 'b', '--ssh', 'x'],
    ['given twice', 'a', 'ops@A'],
    ['add --file', '--group', 'web'],
    ['port: expected', 'a', '--port', '70000'],
    ['no host "c"', 'c', ...file('utf16.csv')],
    ['UTF-8', ...file('latin1.csv')],
    ['1 MB', ...file('large')],
    ["doesn't exist", ...file('none')],
    ['a directory', ...file('.')],
  ] as const)
    await t.rejects(targets(...args), { message }, message);
});
