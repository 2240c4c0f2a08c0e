import { constants, existsSync } from 'node:fs';
import { access, realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { editYaml, messageOf, readTextFile, ShoalError, writeFileAtomic } from '@shoal/common';
import { type ConfigSources, configFileOf } from '../../base/config/config-reader.js';
import { isNotPermitted } from '../backup/data-owner.js';

/** `controller.yaml`, for commands that change it. */
export interface ConfigEditor {
  readonly path: string;
  /** Like `editYaml`. The file keeps its owner and mode. */
  change(changes: Readonly<Record<string, unknown>>): Promise<void>;
}

/** Checks that the configuration file can be replaced, so that a command fails before it changes anything. */
export async function openConfigEditor(sources: ConfigSources): Promise<ConfigEditor> {
  const path = configFileOf(sources);
  if (path === undefined || !existsSync(path)) {
    throw new ShoalError('file-not-found', `${path ?? 'controller.yaml'} doesn't exist`, {
      hint: 'Install the package shoal-controller, or name the file with --config.',
    });
  }
  const real = await realpath(path);
  await access(dirname(real), constants.W_OK);
  return {
    path,
    async change(changes) {
      const { mode, uid, gid } = await stat(real);
      await writeFileAtomic(real, editYaml(await readTextFile(real), changes), {
        mode: mode & 0o777,
        owner: { uid, gid },
      });
    },
  };
}

/** Throws the error, with a remedy if it is about access to files. */
export function explainAccess(cause: unknown): never {
  if (!isNotPermitted(cause)) throw cause;
  throw new ShoalError(
    'controller-files-not-permitted',
    `The controller's files can't be changed: ${messageOf(cause)}`,
    {
      hint: "Run the command as root. Everything in the data directory must belong to the controller's user.",
      cause,
    },
  );
}
