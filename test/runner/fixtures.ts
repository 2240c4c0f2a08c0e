import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * The folder that gets `.tap/fixtures`. Tests write their directories into scripts and configuration files unquoted.
 * So if the checkout's path would need quotes, this is a temporary folder, which is removed when the process exits.
 */
export function fixturesRoot(checkout: string): string {
  if (/^[\w./-]+$/.test(checkout)) return checkout;
  const folder = mkdtempSync(join(tmpdir(), 'shoal-fixtures-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  chmodSync(folder, 0o755);
  // Programs in fixtures load their modules as they would in the checkout.
  symlinkSync(join(checkout, 'node_modules'), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  return folder;
}
