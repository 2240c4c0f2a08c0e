import { existsSync } from 'node:fs';
import { ShoalError } from '@shoal/common';

/** What people type from habit, and the commands for it. `$1` is a part of the pattern. */
const guesses: readonly (readonly [typed: RegExp, meant: string])[] = [
  [/^((?:restart|reload|stop|start|scale|run)(?: .*)?)$/, 'shoal service $1'],
  [/^cert(?:s|ificates)?( .*)?$/, 'shoal certificate$1'],
  [/^((?:api-)?token) (?:rm|remove)( .*)?$/, 'shoal $1 revoke$2'],
  [/^restore (\d+)(?: .*)?$/, 'shoal revision restore $1'],
  [
    /^(?:(?:revision|rollout|service) (?:rollback|undo|revert)|rollback|revert|undo \d+)(?: .*)?$/,
    'shoal undo, to undo the last change; shoal revision restore NUMBER, to return to an earlier revision; or shoal rollout abort, to roll back the one in progress',
  ],
];

const leadingFlags = /^(?:--json |--verbose |--(?:context|credentials)[ =]\S+ |help )+/;

/**
 * Leads from a usual guess to the right command. The most similar name would often be a wrong one.
 * @throws ShoalError `command-unknown`
 */
export function refuseGuess(words: readonly string[]): void {
  const line = words.join(' ').replace(leadingFlags, '');
  const [typed, meant = ''] = guesses.find(([pattern]) => pattern.test(line)) ?? [];
  const [command, argument = ''] = line.split(' ');
  // A backup's file can have any name.
  if (typed === undefined || (command === 'restore' && existsSync(argument))) return;
  throw new ShoalError('command-unknown', `There is no command "shoal ${line}"`, {
    hint: `Use: ${line.replace(typed, meant)}`,
  });
}
