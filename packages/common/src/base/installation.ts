import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Whether this runs in a checkout of the repository. Installed programs are bundled as CommonJS. */
export const isCheckout: boolean = typeof require !== 'function';

/** A file in the controller's data directory. It exists while `shoal demo` sends requests of its own. */
export const demoTrafficMarker = 'demo-traffic';

/**
 * Directory of an installed program's files: `blueprints`, `console`, `examples`. The npm package has them
 * next to the program, Debian packages in /usr/share.
 */
export function installedFiles(): string {
  const own = join(import.meta.dirname, 'share');
  return existsSync(own) ? own : '/usr/share/shoal';
}
