import { allCommands, commandPath, createProgram } from '../../../packages/cli/dist/index.js';
import { contents } from './markdown.mjs';

/** What `--help` prints on a terminal of 110 columns. */
function help(command) {
  const parts = [];
  command.configureOutput({
    writeOut: (part) => parts.push(part),
    getOutHelpWidth: () => 110,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return `\`\`\`text\n${parts.join('').trim()}\n\`\`\``;
}

const program = createProgram();
const name = (command) => commandPath(command).replace('shoal ', '');
const isVisible = (command) => command.parent?.createHelp().visibleCommands(command.parent).includes(command);
const commands = allCommands(program)
  .filter(isVisible)
  .sort((a, b) => (name(a) < name(b) ? -1 : 1));
const isTop = (command) => command.parent === program;

export const title = 'Commands';
export const source = 'the help texts in `packages/cli/`';
export const blocks = [
  'See also [credentials, JSON output and exit codes](docs/reference/cli.md).',
  contents(commands.filter(isTop).map(name)),
  help(program),
  ...commands.flatMap((command) => [`${isTop(command) ? '##' : '###'} ${name(command)}`, help(command)]),
];
