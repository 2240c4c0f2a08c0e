import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installed } from '@shoal/common/testing/needs';

/** conda-forge's package, from which the tests' oauth2-proxy was installed. */
export function oauth2ProxyPackage(): string {
  const records = join(
    installed<{ 'oauth2-proxy': string }>('oauth2-proxy')['oauth2-proxy'],
    '../../conda-meta',
  );
  const record = readdirSync(records).find((name) => name.startsWith('oauth2-proxy')) ?? '';
  return `${JSON.parse(readFileSync(join(records, record), 'utf8')).extracted_package_dir}.conda`;
}

/** The version that the blueprint downloads by default, compiled here, in an archive like that of its makers. */
export function oauth2ProxyRelease(): string {
  const script = join(import.meta.dirname, '../../../../scripts/programs/oauth2-proxy-release.mjs');
  return execFileSync(process.execPath, [script], { encoding: 'utf8' }).trim();
}
