import { isWayBackRefusal, ShoalError, type WayBackOptions } from '@shoal/common';
import { Option } from 'commander';
import type { CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { warningLines } from '../../terminal/output/plan.js';

/** The flags that let a change go back. `--yes` doesn't. */
export interface WayBackFlags extends Readonly<WayBackOptions> {
  readonly yes?: boolean;
}

export function pastMigrationsOption(): Option {
  return new Option(
    '--past-migrations',
    "Start an earlier release even if a task has migrated the service's data since",
  );
}

export function oldSecretsOption(): Option {
  return new Option('--old-secrets', 'Also bring back values of secrets that have been replaced since');
}

/** Sends a restore. If the controller stops it before a migration or an old secret, a person on a terminal is asked. */
export async function goBack<T>(
  context: CommandContext,
  { pastMigrations, oldSecrets, yes }: WayBackFlags,
  send: (accepted: WayBackOptions) => Promise<T>,
): Promise<T> {
  try {
    return await send({ ...(pastMigrations && { pastMigrations }), ...(oldSecrets && { oldSecrets }) });
  } catch (thrown) {
    const error = ShoalError.from(thrown);
    if (yes || !isWayBackRefusal(error) || !process.stdin.isTTY || !process.stderr.isTTY) throw thrown;
    context.note(warningLines([error.message], context.paint).trimEnd());
    await confirm('Go back anyway?');
    return send({ pastMigrations: true, oldSecrets: true });
  }
}
