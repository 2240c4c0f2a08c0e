import { existsSync } from 'node:fs';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { didYouMean, messageOf, ShoalError, writeFileAtomic } from '@shoal/common';
import {
  type Credentials,
  configDirectory,
  installedCredentialsFile,
  parseCredentials,
  readIfThere,
} from './credentials.js';

/** A cluster that this computer has logged in to. After a logout, certificate and key are empty. */
export interface Context extends Credentials {
  readonly name: string;
  /** The console's address. */
  readonly url: string;
  readonly user: string;
  /** ms since the epoch. Only for display: the controller's clock decides. */
  readonly expiresAt: number;
}

const namePattern = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._@-]{0,59}$/u;

/** The error for a login that can't be used any more. `how`: `has expired`. */
export function loginEnded({ name, url }: Context, how: string): ShoalError {
  // Root on the controller's host may have lost the password that a login needs.
  const asAdmin = existsSync(installedCredentialsFile)
    ? `\nTo act as admin instead, add --credentials ${installedCredentialsFile}`
    : '';
  return new ShoalError('cli-login-ended', `Your login to ${url} ${how}`, {
    hint: `Log in again: shoal login --context ${name}${asAdmin}`,
  });
}

function parseContext(text: string, file: string): Omit<Context, 'name'> {
  const context = parseCredentials(text, file, ['url', 'user']) as Context;
  if (typeof context.expiresAt === 'number') return context;
  throw new ShoalError('credentials-invalid', `${file}: "expiresAt" must be a number`);
}

/** The user's contexts: `~/.config/shoal/contexts/NAME.json`, and the name in `current` beside them. */
export class Contexts {
  readonly #directory: string;
  readonly #currentFile: string;

  constructor(env: NodeJS.ProcessEnv = process.env) {
    this.#directory = join(configDirectory(env), 'contexts');
    this.#currentFile = join(this.#directory, 'current');
  }

  /** @throws ShoalError `invalid_input` if no context can have this name */
  fileOf(name: string): string {
    if (namePattern.test(name)) return join(this.#directory, `${name}.json`);
    throw new ShoalError(
      'argument-invalid',
      `context name: expected up to 60 letters, digits, '.', '_', '@' and '-', found ${JSON.stringify(name.slice(0, 100))}`,
    );
  }

  async names(): Promise<string[]> {
    const files = await readdir(this.#directory).catch(() => []);
    return files
      .flatMap((file) => /^(.+)\.json$/.exec(file)?.[1] ?? [])
      .filter((name) => namePattern.test(name))
      .sort();
  }

  /** @throws ShoalError `not_found`, or `invalid_input` if its file is damaged */
  async get(name: string): Promise<Context> {
    const file = this.fileOf(name);
    try {
      const text = await readIfThere(file);
      if (text !== undefined) return { ...parseContext(text, file), name };
    } catch (cause) {
      throw new ShoalError('credentials-invalid', messageOf(cause), {
        hint: `Remove it with \`shoal context rm ${name}\`, then log in again.`,
      });
    }
    throw new ShoalError(
      'context-unknown',
      `There is no context "${name}"${didYouMean(name, await this.names())}`,
      {
        hint: `To list them: shoal context ls\nTo add it: shoal login URL --context ${name}`,
      },
    );
  }

  /** All contexts that can be read. `skipped` gets the errors of the others. */
  async list(skipped?: (error: ShoalError) => void): Promise<Context[]> {
    const found: Context[] = [];
    for (const name of await this.names()) {
      await this.get(name).then(
        (context) => found.push(context),
        (thrown) => skipped?.(ShoalError.from(thrown)),
      );
    }
    return found;
  }

  /** The name of the current context; undefined if there is none. */
  async current(): Promise<string | undefined> {
    return (await readIfThere(this.#currentFile))?.trim() || undefined;
  }

  use(name: string): Promise<void> {
    return this.#write(this.#currentFile, name);
  }

  save({ name, ...content }: Context): Promise<void> {
    return this.#write(this.fileOf(name), JSON.stringify(content, null, 2));
  }

  /** No other context becomes the current one, so that commands don't reach another cluster by surprise. */
  async remove(name: string): Promise<void> {
    if ((await this.current()) === name) await rm(this.#currentFile);
    await rm(this.fileOf(name), { force: true });
  }

  async #write(file: string, text: string): Promise<void> {
    try {
      await mkdir(this.#directory, { recursive: true, mode: 0o700 });
      await writeFileAtomic(file, `${text}\n`, { mode: 0o600 });
    } catch (thrown) {
      throw ShoalError.from(thrown, 'file-unwritable');
    }
  }
}
