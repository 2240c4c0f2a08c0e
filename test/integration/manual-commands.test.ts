import { createProgram } from '@shoal/cli';
import t from 'tap';
import { manual, type Page, parsePage } from './manual-pages.js';

type Command = ReturnType<typeof createProgram>;

/** A value that the reader or the shell fills in. */
const placeholder = /^[A-Z][A-Z_:=,-]+$|^[A-Z]$|\$|\.\.\.|…/;

/** `shoal` where a shell expects a command, and its words up to the next operator or comment. */
const invocation =
  /(?:^|[|;&(]|\b(?:sudo|npx|do|then|until|if)|ssh \S+) *(?:[$#] )?(?:\w+=\S+ )*shoal((?: +(?:"[^"]*"|'[^']*'|\$\([^)]*\)|(?![0-9]>|#)[^\s|;&<>()"'])+)+)/gm;

function commandsIn(code: string): string[][] {
  return [...code.replaceAll(/\\\n/g, ' ').matchAll(invocation)].map(([, line = '']) =>
    (line.match(/(?:"[^"]*"|'[^']*'|\$\([^)]*\)|\S)+/g) ?? []).map((word) => word.replaceAll(/["']/g, '')),
  );
}

/** Makes a command parse without running. `isWhole`: whether required flags and arguments must be there. */
function disarm(command: Command, isWhole: boolean): void {
  command.action(() => {});
  command.exitOverride().configureOutput({ writeOut: () => {}, writeErr: () => {} });
  for (const input of [...command.options, ...command.registeredArguments]) {
    const { parseArg } = input;
    if (parseArg !== undefined)
      input.parseArg = (value, previous) => (placeholder.test(value) ? previous : parseArg(value, previous));
  }
  if (!isWhole) {
    for (const option of command.options) option.makeOptionMandatory(false);
    for (const argument of command.registeredArguments) argument.argOptional();
  }
  for (const one of command.commands) disarm(one, isWhole);
}

async function mistake(words: readonly string[], isWhole: boolean): Promise<string | undefined> {
  const program = createProgram();
  disarm(program, isWhole);
  // A sentence can name a flag without its value, or leave the rest open.
  const given = isWhole ? words : words.filter((word) => !['...', 'COMMAND'].includes(word));
  try {
    await program.parseAsync(given, { from: 'user' });
    return undefined;
  } catch (thrown) {
    const { code, exitCode, message } = thrown as { code?: string; exitCode?: number; message: string };
    return exitCode === 0 || (!isWhole && code === 'commander.optionMissingArgument') ? undefined : message;
  }
}

function commandsOn({ prose, blocks }: Page): { words: string[]; isWhole: boolean }[] {
  const inline = (prose.match(/`[^`]+`/g) ?? []).map((code) => code.slice(1, -1).replaceAll(/\s+/g, ' '));
  const scripts = blocks.flatMap(({ language, code }) => {
    if (language === 'sh') return code.replaceAll(/^ *#.*/gm, '');
    return ['console', ''].includes(language) ? (code.match(/^[$#] (.*\\\n)*.*/gm) ?? []) : [];
  });
  return [
    ...inline.flatMap(commandsIn).map((words) => ({ words, isWhole: false })),
    ...scripts.flatMap(commandsIn).map((words) => ({ words, isWhole: true })),
  ];
}

async function mistakesOn(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const { words, isWhole } of commandsOn(page)) {
    const message = await mistake(words, isWhole);
    if (message !== undefined) found.push(`${page.path}: shoal ${words.join(' ')}: ${message}`);
  }
  return found;
}

t.test('the command accepts every command line in the manual', async (t) => {
  const count = manual.flatMap(commandsOn).length;
  t.ok(count > 300, `${count} command lines`);
  t.strictSame((await Promise.all(manual.map(mistakesOn))).flat(), []);
});

t.test('wrong command lines would be found', async (t) => {
  const script = (line: string) => `\`\`\`sh\n${line}\n\`\`\``;
  for (const text of [
    '`shoal nod ls`',
    '`shoal node dran`',
    '`shoal node ls --gone`',
    script('shoal node drain'),
    script('A=$(sudo shoal token create \\\n  --gone)'),
    script('cat a | shoal status more # a comment'),
  ])
    t.equal((await mistakesOn(parsePage('made-up.md', text))).length, 1, text);
});
