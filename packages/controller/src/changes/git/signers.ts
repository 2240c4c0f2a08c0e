import { ShoalError } from '@shoal/common';

/** The keys that may sign commits, in the formats that git's helpers read. Each may be empty. */
export interface Signers {
  /** Lines of an `allowed_signers` file. */
  readonly ssh: string;
  readonly openPgp: string;
}

const pgpBlock = /-----BEGIN PGP PUBLIC KEY BLOCK-----.*?-----END PGP PUBLIC KEY BLOCK-----/gs;
const sshKey = /(?<=^|\s)(ssh|ecdsa|sk)-[\w@.-]+\s+AAAA[\w+/]{40,}=*(?=\s|$)/;

/**
 * Reads public SSH keys, as in `.pub` or `allowed_signers` files, and armored OpenPGP keys.
 * @throws ShoalError `git-source-invalid` for anything else, without quoting it: it may be a private key
 */
export function parseSigners(text: string): Signers {
  const plain = text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');
  const lines = plain.replace(pgpBlock, (block) => block.replace(/.+/g, '')).split('\n');
  const ssh = lines.flatMap((written, index) => {
    const line = written.trim();
    if (line === '' || line.startsWith('#')) return [];
    const key = sshKey.exec(line);
    if (key !== null) return `${key.index === 0 ? '* ' : ''}${line}\n`;
    throw new ShoalError(
      'git-source-invalid',
      `Line ${index + 1} of the signers is neither a public SSH key nor part of a public OpenPGP key`,
      { hint: 'Use the content of .pub files, or the output of: gpg --export --armor NAME' },
    );
  });
  const signers = { ssh: ssh.join(''), openPgp: plain.match(pgpBlock)?.join('\n') ?? '' };
  if (signers.ssh + signers.openPgp !== '') return signers;
  throw new ShoalError('git-source-invalid', 'The list of signers has no key');
}
