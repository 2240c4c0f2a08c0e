import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { root } from './repository.mjs';

/**
 * Makes the builder a vendor: creates a key the first time, and signs a license without limits. The key is kept outside
 * of the clone, because each later build must trust it.
 * @returns the key's file, the file of the list that trusts it, and the license's text
 */
export function ownLicense() {
  const directory = join(process.env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'shoal/vendor');
  const [key, trust] = [join(directory, 'license-key.pem'), join(directory, 'trusted-license-keys.json')];
  const license = (...words) =>
    execFileSync(
      process.execPath,
      [join(root, 'packages/cli/bin/shoal.js'), 'license', ...words, '--trust', trust],
      {
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (!existsSync(key)) license('keygen', '--out', key, '--vendor', 'Own build');
  else if (!existsSync(trust)) license('trust', key, '--vendor', 'Own build');
  const terms = [
    '--customer',
    'Own build',
    '--cluster',
    'any',
    '--tier',
    'enterprise',
    '--valid-for',
    '3650d',
  ];
  return { key, trust, text: license('issue', '--key', key, ...terms) };
}
