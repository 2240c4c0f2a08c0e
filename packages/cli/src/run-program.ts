import { errorStatus, formatProblems, ShoalError } from '@shoal/common';
import { type Command, CommanderError } from 'commander';
import { refuseGuess } from './guesses.js';
import { outliveReaders } from './terminal/closed-pipes.js';
import { jsonLine, type Palette, palette, writeTo } from './terminal/output/text.js';
import { allCommands } from './terminal/tree/walk.js';

/** An error as text: each problem with its position on its own line, then the hint. */
function explainError(error: ShoalError, paint: Palette = palette(process.stderr)): string {
  const problems = error.problems.length === 0 ? error.message : formatProblems(error).trimEnd();
  const hint = error.hint === undefined ? '' : `\n${paint.dim(error.hint)}`;
  return `${paint.bad('error')}: ${problems}${hint}\n`;
}

/**
 * Turns `help rollout retry` into `rollout retry --help`, because commander's `help` handles only one level.
 */
function helpAsFlag(argv: readonly string[]): string[] {
  const [node = '', script = '', first, ...words] = argv;
  return first === 'help' && words.length > 1 ? [node, script, ...words, '--help'] : [...argv];
}

/** 256 bits in base64url, such as a key's id. One in 64 begins with a hyphen, and no flag is that long. */
const idWithHyphen = /^-[\w-]{42}$/;

/**
 * Keeps commander from reading random ids as flags. A command's only argument moves behind `--`. A flag's value
 * can begin with a hyphen anyway, except with `-V`, which would print the version. It is joined to its flag.
 */
function idsAsValues(program: Command, argv: readonly string[]): string[] {
  const [words, rest] = [argv.slice(0, 2), argv.slice(2)];
  const ids: string[] = [];
  let command = program;
  while (rest.length > 0 && rest[0] !== '--') {
    const word = rest.shift() ?? '';
    const flag = [...program.options, ...command.options].find(({ long }) => long === word);
    const [only, ...others] = command.registeredArguments;
    if (flag?.required && /^-V./.test(rest[0] ?? '')) words.push(`${word}=${rest.shift()}`);
    else if (flag?.required) words.push(word, ...rest.splice(0, 1));
    else if (idWithHyphen.test(word) && only?.variadic === false && others.length === 0) ids.push(word);
    else {
      words.push(word);
      command = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word)) ?? command;
    }
  }
  return ids.length === 0 ? [...words, ...rest] : [...words, '--', ...ids, ...rest.slice(1)];
}

/** Time for a process to end by itself after its command, ms. */
const lingerMs = 500;

/**
 * Ends the process with this code once its output is written. gRPC can't cancel a connection to a host that has
 * vanished, which would otherwise keep the process alive for minutes.
 */
export function exitWith(code: number): void {
  process.exitCode = code;
  setInterval(() => {
    if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
  }, lingerMs).unref();
}

/**
 * Has usage errors followed by the help of their command. Commander does that for its own errors. For those of
 * Shoal's parsers, the returned function prints it, unless the command has started.
 */
function helpAfterErrors(program: Command): () => void {
  let parsing: Command | undefined;
  for (const command of allCommands(program)) {
    // The list of all commands would push "Did you mean" off the screen.
    if (command !== program) command.showHelpAfterError();
    command.hook('preSubcommand', (_, next) => {
      parsing = next;
    });
  }
  program.hook('preAction', () => {
    parsing = undefined;
  });
  return () => {
    if (parsing !== undefined) process.stderr.write('\n');
    parsing?.outputHelp({ error: true });
  };
}

/** Parses the arguments, runs the command, and returns its exit code (see docs/reference/cli.md). */
export async function runProgram(program: Command, argv: readonly string[]): Promise<number> {
  outliveReaders();
  const showHelp = argv.includes('--json') ? undefined : helpAfterErrors(program);
  try {
    refuseGuess(argv.slice(2));
    await program.parseAsync(idsAsValues(program, helpAsFlag(argv)));
    return Number(process.exitCode ?? 0);
  } catch (thrown) {
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? 0 : 2;
    const error = ShoalError.from(thrown);
    if (argv.includes('--json')) process.stderr.write(jsonLine({ error }));
    else writeTo(process.stderr, explainError(error));
    if (error.code === 'invalid_input') showHelp?.();
    if (error.code === 'internal' && thrown instanceof Error) process.stderr.write(`${thrown.stack ?? ''}\n`);
    return errorStatus[error.code].exit;
  }
}
