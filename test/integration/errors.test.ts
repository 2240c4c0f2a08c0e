import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorReasons } from '@shoal/common';
import { t } from 'tap';

const root = join(import.meta.dirname, '../../..');

t.test('every reason for an error is documented with its code', async (t) => {
  const page = readFileSync(join(root, 'docs/reference/errors.md'), 'utf8');
  const rows = [...page.matchAll(/^\| `([a-z0-9-]+)` \| `([a-z_]+)` \| (.*) \|$/gm)];
  const listed = Object.fromEntries(rows.map(([, reason, code]) => [reason, code]));
  t.strictSame(listed, { ...errorReasons });
  t.equal(rows.length, Object.keys(listed).length, 'once each');
});

t.test('errors are created with a known reason', async (t) => {
  const codes = [...new Set(Object.values(errorReasons))].join('|');
  const bare = new RegExp(`new ShoalError\\(\\s*'(${codes})'`);
  const sources = readdirSync(join(root, 'packages'), { recursive: true, encoding: 'utf8' }).filter(
    (path) => /\/src\/.*\.ts$/.test(path) && !/\.test\.|node_modules/.test(path),
  );
  t.ok(sources.length > 500);
  const found = sources.filter((path) => bare.test(readFileSync(join(root, 'packages', path), 'utf8')));
  t.strictSame(found, []);
});
