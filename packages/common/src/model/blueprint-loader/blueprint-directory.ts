import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { installedFiles, isCheckout } from '../../base/installation.js';
import { readTree, sourcesStamp, treeDigest } from './source-tree.js';

let wasBuilt = false;

/**
 * The directory of the built-in blueprints: `SHOAL_BLUEPRINTS`, or that of the checkout or installed package.
 * The first call in a checkout throws `invalid_input` if they aren't built from the present sources.
 */
export function builtinBlueprintsDir(): string {
  const named = process.env['SHOAL_BLUEPRINTS'];
  if (named !== undefined && named !== '') return named;
  if (!isCheckout) return join(installedFiles(), 'blueprints');
  const { sources, output } = checkoutBlueprints();
  wasBuilt ||= areBlueprintsBuilt(sources, output);
  if (wasBuilt) return output;
  throw new ShoalError(
    'blueprint-invalid',
    `the built-in blueprints are older than their sources in ${sources}`,
    {
      hint: 'Build them: npm run build',
    },
  );
}

/** Where a checkout has the sources of the built-in blueprints, and what is built from them. */
export function checkoutBlueprints(): { readonly sources: string; readonly output: string } {
  const root = join(import.meta.dirname, '../../../../..');
  return { sources: join(root, 'blueprints'), output: join(root, '.blueprints') };
}

/** Whether `output` was built from the files that are in `sources` now. */
export function areBlueprintsBuilt(sources: string, output: string): boolean {
  const stamp = join(output, sourcesStamp);
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === treeDigest(readTree(sources));
}
