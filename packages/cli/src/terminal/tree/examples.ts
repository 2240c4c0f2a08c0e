import type { Command } from 'commander';
import { exampleLines } from './example-lines.js';
import { commandPath } from './walk.js';

/** A use of a command, for its help, the reference and the man pages. */
export interface Example {
  /** As it is typed into a shell. */
  readonly line: string;
  /** Empty if the line speaks for itself. */
  readonly purpose: string;
}

/** Of how many of its commands a group shows an example. */
const shownInGroup = 5;

function calls(line: string, command: Command): boolean {
  return ` ${line} `.includes(` ${commandPath(command)} `);
}

/** The examples of a command, or those of its first commands if it has none. */
export function commandExamples(command: Command): Example[] {
  const own = exampleLines
    .split('\n')
    .map((text) => text.split(' # '))
    .map(([line = '', purpose = '']) => ({ line, purpose }))
    .filter(({ line }) => calls(line, command) && !command.commands.some((one) => calls(line, one)));
  if (own.length > 0) return own;
  return command.commands.slice(0, shownInGroup).flatMap((one) => commandExamples(one).slice(0, 1));
}

/** The examples at the end of a command's help. */
export function examplesText(command: Command): string {
  const examples = commandExamples(command);
  const width = Math.max(...examples.map(({ line, purpose }) => (purpose === '' ? 0 : line.length)));
  const lines = examples.map(({ line, purpose }) => `  ${line.padEnd(width)}  ${purpose}`.trimEnd());
  return lines.length === 0 ? '' : `\nExamples:\n${lines.join('\n')}`;
}
