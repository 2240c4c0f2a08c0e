// A part of `npm run build`: fails if an import goes up, or closes a new circle.
import { packages } from './layers.js';
import { readSources, violations } from './violations.js';

for (const pkg of packages) {
  for (const violation of violations(pkg, readSources(pkg))) {
    console.error(`${pkg.folder}: ${violation}. See test/layers/layers.ts.`);
    process.exitCode = 1;
  }
}
