import { type GitHostKey, listed, plainText, ShoalError } from '@shoal/common';
import { hostKeyOf } from '@shoal/hosts/ssh';
import { parseRemote } from './remote.js';
import { runProgram } from './run-program.js';

/** The name under which `known_hosts` lists the server, whatever its address. */
export const hostAlias = 'git-source';

/** The key in a line of `known_hosts`. */
export function hostKeyView(line: string): GitHostKey {
  const { type, fingerprint } = hostKeyOf(line);
  return { type, fingerprint };
}

/**
 * The keys that the server presents, as lines of `known_hosts`. Ed25519 is first.
 * @throws ShoalError `git-source-invalid`, `git-unreachable`, and like `runProgram`
 */
export async function scanHostKeys(url: string, signal: AbortSignal): Promise<string[]> {
  const { protocol, host, port } = parseRemote(url);
  if (protocol !== 'ssh') throw new ShoalError('git-source-invalid', 'Only SSH servers have a host key');
  const args = ['-T', '8', '-t', 'ed25519,ecdsa,rsa', '-p', String(port), '--', host];
  const { stdout } = await runProgram('ssh-keyscan', args, { signal });
  const keys = [...stdout.toString().matchAll(/^[^#\s]+ ([\w@.-]+ [\w+/=]+)$/gm)].map(([, key = '']) => key);
  if (keys.length === 0) {
    throw new ShoalError('git-unreachable', `No SSH server answers at ${host}, port ${port}`, {
      hint: "Check the address, and that the controller's host can reach it.",
    });
  }
  const rank = (key: string): number => Number(!key.startsWith('ssh-ed25519'));
  return keys.sort((a, b) => rank(a) - rank(b) || a.localeCompare(b)).map((key) => `${hostAlias} ${key}`);
}

/** The line with this fingerprint. @throws ShoalError `git-host-key-unconfirmed` */
export function confirmedKey(lines: readonly string[], fingerprint: string | undefined): string {
  const wanted = `SHA256:${fingerprint?.trim().replace(/^SHA256:|=+$/gi, '')}`;
  const line = lines.find((one) => hostKeyOf(one).fingerprint === wanted);
  if (line !== undefined) return line;
  const found = listed(
    lines.map(hostKeyOf).map((key) => `${key.fingerprint} (${key.type})`),
    3,
  );
  const what = fingerprint === undefined ? "isn't confirmed" : `isn't ${plainText(fingerprint)}`;
  throw new ShoalError('git-host-key-unconfirmed', `The server's host key ${what}. It presents ${found}`, {
    hint: 'Compare these with the fingerprints that its operator publishes, and give one with --host-key.',
  });
}
