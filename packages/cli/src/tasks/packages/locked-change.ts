import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { diskError, lockDirectory, ShoalError } from '@shoal/common';
import { action, type CommandContext } from '../../terminal/context.js';

/** Whether this is root on the controller's host, who alone may change its repository. */
export async function ownsRepository(context: CommandContext): Promise<boolean> {
  const leadsHere = () =>
    context
      .withClient((client) => client.call('package.list', {}))
      .then(
        (list) => list.hostname === hostname(),
        () => false,
      );
  return process.getuid?.() === 0 && (existsSync('/var/lib/shoal/controller') || (await leadsHere()));
}

/**
 * Changes the folder that `index` lists, under its lock.
 * @param change - gets the path of a folder for its temporary files, which it has to create
 */
export async function lockedChange<T>(
  what: 'packages' | 'images',
  index: string,
  change: (incoming: string) => Promise<T>,
): Promise<T> {
  const directory = dirname(index);
  // The controller's user must be able to read all of it.
  const mask = process.umask(0o022);
  try {
    await mkdir(directory, { recursive: true });
    const lock = await lockDirectory(directory);
    const incoming = join(directory, '.shoal-incoming');
    try {
      await rm(incoming, { recursive: true, force: true });
      return await change(incoming);
    } finally {
      await rm(incoming, { recursive: true, force: true });
      await lock.release();
    }
  } catch (thrown) {
    const error = diskError(thrown, index);
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    const reason = what === 'packages' ? 'package-command-impossible' : 'image-command-impossible';
    throw new ShoalError(reason, `The ${what} in ${directory} can't be changed: ${error.message}`, {
      hint: 'Expected readable files, and a writable folder on a Linux file system.',
      cause: error,
    });
  } finally {
    process.umask(mask);
  }
}

/** Reminds of the other controllers, which don't share the repository. */
export async function noteOtherControllers(
  context: CommandContext,
  what: 'packages' | 'images',
): Promise<void> {
  const view = await context
    .withClient((client) => client.call('controller.list', {}), { timeoutMs: 3000 })
    .catch(() => undefined);
  if ((view?.controllers.length ?? 0) > 1)
    context.note(`Each controller has its own ${what}. Repeat this on the others.`);
}

/** An action that adds something. It reports Ctrl-C as such, whichever program it ended. */
export function interruptible<A extends unknown[]>(
  run: (context: CommandContext, ...args: A) => Promise<void>,
): ReturnType<typeof action<A>> {
  return action((context, ...args: A) =>
    run(context, ...args).catch((error: unknown) => {
      throw context.interrupted.aborted
        ? new ShoalError('cancelled', 'Interrupted. Nothing was added')
        : error;
    }),
  );
}
