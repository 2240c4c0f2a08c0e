// Runs several test files in one process, one after the other: `node shared-process.js SOURCE...`. Each file gets a
// subtest in place of tap's root, so that its hooks and teardowns end with it.
import { register } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import tap from 'tap';
import { compiledPath } from './catalog.js';
import { root } from './repository.js';
import { beginFile } from './tap-of-file.js';

register('./tap-hooks.js', import.meta.url);

for (const path of process.argv.splice(2)) {
  void tap.test(path, async (t) => {
    t.testdirName = join(process.env['TAP_CWD'] ?? root, '.tap/fixtures', path.replaceAll('/', '-'));
    beginFile(t);
    await import(pathToFileURL(join(root, compiledPath(path))).href);
  });
}
