import { type Command, Option } from 'commander';
import { allCommands } from './walk.js';

const aliases: Readonly<Record<string, string>> = { ls: 'list', rm: 'remove', remove: 'rm' };

/** The usual flag for each of the other spellings that commands declare. */
const usualFlags: Readonly<Record<string, string>> = {
  '--detach': '--no-wait',
  '-n, --lines <count>': '--limit <count>',
  '-w, --watch': '-f, --follow',
  '--wait <duration>': '--timeout <duration>',
};

/** Another spelling of a flag. It sets the same value, so the command can't tell them apart. */
function spelling(flags: string, description: string, same: Option): Option {
  return Object.assign(new Option(flags, description), {
    attributeName: () => same.attributeName(),
    negate: same.negate,
    parseArg: same.parseArg,
    defaultValue: same.defaultValue,
  });
}

/** Gives all commands the same words for the same things, beside the spellings that they declare. */
export function unifyGrammar(program: Command): void {
  for (const command of allCommands(program)) {
    const alias = aliases[command.name()];
    if (alias !== undefined) command.alias(alias);
    for (const option of [...command.options]) {
      const usual = usualFlags[option.flags];
      if (usual !== undefined) {
        const added = spelling(usual, option.description, option);
        command.addOption(added);
        option.description = `Same as ${added.long}`;
      } else if (option.long === '--no-wait')
        command.addOption(spelling('--detach', 'Same as --no-wait', option));
    }
  }
}
