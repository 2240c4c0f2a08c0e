import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installedFiles, isCheckout } from '../../base/installation.js';

/**
 * The directory of the built-in blueprints: `SHOAL_BLUEPRINTS`, or that of the checkout or installed package.
 */
export function builtinBlueprintsDir(): string {
  const named = process.env['SHOAL_BLUEPRINTS'];
  if (named !== undefined && named !== '') return named;
  if (isCheckout) return fileURLToPath(new URL('../../../../../blueprints', import.meta.url));
  return join(installedFiles(), 'blueprints');
}
