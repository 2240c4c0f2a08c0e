import { execFileSync } from 'node:child_process';
import type { Command } from 'commander';
import { test } from 'tap';
import { parseSince } from './commands/observe/logs.js';
import { createProgram } from './program.js';
import { exampleLines } from './terminal/tree/example-lines.js';
import { commandExamples } from './terminal/tree/examples.js';
import { allCommands, commandPath } from './terminal/tree/walk.js';

const hidden = ['complete', 'receive'];
const commands = allCommands(createProgram()).filter((command) => !hidden.includes(command.name()));

/** The command that these words call and its flags, without running it. */
function parse(words: readonly string[]): { path: string; flags: Record<string, unknown> } {
  const program = createProgram();
  let called = { path: '', flags: {} };
  for (const command of allCommands(program)) {
    command.configureOutput({ writeErr: () => undefined });
    command.action(() => {
      called = { path: commandPath(command), flags: command.opts() };
    });
  }
  program.parse(words, { from: 'user' });
  return called;
}

/** The arguments that `shoal` gets from a line for a shell. */
function shellWords(line: string): string[] {
  const call = line.replace(/^.*?shoal /, '').replace(/ > \S+$/, '');
  return execFileSync('sh', ['-fc', `printf '%s\\n' ${call}`], { encoding: 'utf8' })
    .trimEnd()
    .split('\n');
}

test('the help starts with everyday commands, and has one short line in a group for each command', async (t) => {
  const help = createProgram().helpInformation();
  t.match(help, /\n\nEveryday commands:\n {2}status /);
  t.notMatch(help, /^Commands:/m, 'a new command needs a group in help.ts');
  t.notMatch(help.slice(help.indexOf('Everyday')), /^ {3}|.{81}/m);
});

test('every argument is described', async (t) => {
  const bare = commands.filter((one) =>
    one.registeredArguments.some(({ description }) => description === ''),
  );
  t.strictSame(bare.map(commandPath), []);
});

test('every command has an example that calls it correctly', async (t) => {
  const shown = new Set<string>();
  for (const command of commands) {
    const [path, examples] = [commandPath(command), commandExamples(command)];
    t.ok(examples.length > 0, `${path} has an example in example-lines.ts`);
    for (const { line } of examples.filter((example) => !shown.has(example.line))) {
      shown.add(line);
      const called = parse(shellWords(line)).path;
      const target = commands.find((one) => commandPath(one) === called);
      t.ok(
        `${called} `.startsWith(`${path} `) && target && commandExamples(target).some((e) => e.line === line),
        line,
      );
    }
  }
  t.equal(shown.size, exampleLines.split('\n').filter(Boolean).length, 'no example is left over');
});

test('all commands have the same words for the same things', async (t) => {
  const names = [
    ['ls', 'list'],
    ['rm', 'remove'],
  ];
  const flags = {
    '--detach': ['--no-wait'],
    '--no-wait': ['--detach'],
    '--lines': ['--limit'],
    '--limit': ['-n'],
    '--watch': ['--follow'],
    '--follow': ['-f'],
    '-f': ['--follow'],
    '-n': ['--limit'],
    '--yes': ['-y'],
  };
  const lacks = (command: Command): string[] => {
    const own = [command.name(), ...command.aliases(), ...command.options.flatMap((o) => [o.long, o.short])];
    return [
      ...names.filter((same) => same.some((name) => own.includes(name))).flat(),
      ...Object.entries(flags).flatMap(([flag, needed]) => (own.includes(flag) ? needed : [])),
    ].filter((word) => !own.includes(word));
  };
  t.strictSame(
    commands.flatMap((command) => lacks(command).map((word) => `${commandPath(command)} lacks ${word}`)),
    [],
  );
});

test('both spellings of a flag have the same effect', async (t) => {
  const pairs = [
    ['--detach', '--no-wait'],
    ['--lines=7', '--limit=7'],
    ['--watch', '--follow'],
    ['--wait=7s', '--timeout=7s'],
  ] as const;
  for (const command of commands) {
    const has = (word: string) =>
      command.options.some(({ long, required }) => word.replace(/=.*/, '=') === long + (required ? '=' : ''));
    for (const [old, usual] of pairs.filter(([word]) => has(word))) {
      const words = [...commandPath(command).split(' ').slice(1), ...needed(command)];
      t.strictSame(parse([...words, usual]), parse([...words, old]), `${words.join(' ')} ${usual}`);
      t.strictNotSame(parse([...words, usual]), parse(words));
    }
  }
  t.strictSame(parse(['apply', 'a.yaml']).flags, {}, '--no-wait adds no default for --wait');
  t.throws(() => parse(['apply', 'a.yaml', '--wait', '--no-wait']), /cannot be used with/);
});

function needed(command: Command): string[] {
  return command.registeredArguments.filter(({ required }) => required).map(() => '1234');
}

test('durations can have several units everywhere', async (t) => {
  for (const command of commands)
    for (const { flags, parseArg } of command.options)
      if (/<duration>|--timeout|--since|--until/.test(flags) && parseArg !== undefined)
        t.doesNotThrow(() => parseArg('1m30s', undefined), `${commandPath(command)} ${flags}`);
  t.equal(parseSince('1m30s', 100_000), 10_000);
});
