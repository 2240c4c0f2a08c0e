import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ShoalError } from '@shoal/common';

/** In OpenSSH's formats. */
export interface KeyPair {
  readonly publicKey: string;
  readonly privateKey: string;
}

/** @throws ShoalError `ssh-client-missing` */
export async function createKeyPair(): Promise<KeyPair> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-key-'));
  const file = join(directory, 'key');
  try {
    await promisify(execFile)('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', '', '-f', file]);
    return {
      publicKey: (await readFile(`${file}.pub`, 'utf8')).trim(),
      privateKey: await readFile(file, 'utf8'),
    };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new ShoalError(
      'ssh-client-missing',
      "The OpenSSH client isn't installed on the controller's host",
      {
        hint: 'Install the package openssh-client (Red Hat: openssh-clients) there, and try again.',
      },
    );
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
