// A checkout runs its command from a bundle, which starts in a quarter of the time of the compiled modules.
// scripts/package/bundle-for-checkout.mjs writes it.
import { join } from 'node:path';

// Importing node:fs would also load its streams.
const { existsSync, readFileSync, statSync } = process.getBuiltinModule('node:fs');

/** The compiler and npm rewrite these files whenever they change something that is in the bundle. */
const inputs = [
  ...['gossip', 'common', 'hosts', 'agent', 'cli'].map((name) => `packages/${name}/dist/.tsbuildinfo`),
  'node_modules/.package-lock.json',
];

/** The bundle of the checkout at `root`. Its `stampFile` holds the `stamp` from when it was made. */
export function bundleOf(root) {
  const directory = join(root, 'node_modules/.cache/shoal/command');
  const stampFile = join(directory, 'stamp');
  const times = inputs.map((path) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs);
  const stamp = JSON.stringify([root, ...times]);
  const isCurrent = existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp;
  return { directory, stampFile, stamp, isCurrent };
}
