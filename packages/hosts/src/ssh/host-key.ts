import { createHash } from 'node:crypto';
import { appendFile, mkdir, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ShoalError } from '@shoal/common';
import type { Target } from './target.js';

/** The key that a host presents. */
export interface HostKey {
  /** For example `ssh-ed25519`. */
  readonly type: string;
  /** `SHA256:...`, as `ssh-keygen -l` prints it. */
  readonly fingerprint: string;
  /** Its line for `known_hosts`, without the line end. */
  readonly line: string;
}

/** Parses a line that ssh wrote to `known_hosts`. */
export function hostKeyOf(line: string): HostKey {
  const [, type = '', key = ''] = line.split(' ');
  const hash = createHash('sha256').update(key, 'base64').digest('base64');
  return { type, fingerprint: `SHA256:${hash.replace(/=+$/, '')}`, line };
}

/** The command that prints this key's fingerprint on its host. */
export function fingerprintCommand({ type }: HostKey): string {
  return `ssh-keygen -lf /etc/ssh/ssh_host_${/ecdsa|rsa/.exec(type)?.[0] ?? 'ed25519'}_key.pub`;
}

/** The error for an unknown key that the target's fingerprint doesn't confirm. */
export function unconfirmedKey({ name, fingerprint }: Target, key: HostKey): ShoalError {
  const hint = `Compare it with the output of this command on the host: ${fingerprintCommand(key)}`;
  return fingerprint === undefined
    ? new ShoalError('ssh-host-key-unknown', `The host key of ${name} isn't confirmed: ${key.fingerprint}`, {
        hint,
      })
    : new ShoalError(
        'ssh-host-key-changed',
        `The host key of ${name} is ${key.fingerprint}, expected ${fingerprint}. Nothing was sent`,
        { hint },
      );
}

/** Adds a key to a `known_hosts` file, which may be missing or lack its last line end. */
export async function recordKey(file: string, key: HostKey): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const before = await readFile(file, 'utf8').catch(() => '');
  await appendFile(file, `${before === '' || before.endsWith('\n') ? '' : '\n'}${key.line}\n`, {
    mode: 0o600,
  });
}
