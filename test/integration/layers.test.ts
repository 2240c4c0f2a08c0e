import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { t } from 'tap';

/**
 * A package's folders in layers, from top to bottom. Each imports only from layers below it, including types.
 * `.` is the code that connects the parts; `config` is the file with that name, which all can import.
 */
const layers = {
  controller: [
    ['.'],
    ['front'],
    ['api', 'link'],
    ['operations'],
    ['additions'],
    ['moving'],
    ['names'],
    ['adoption', 'bans'],
    ['enrol', 'host-check', 'changes', 'recovery', 'status'],
    ['sso', 'second-factor', 'cli-login', 'api-tokens'],
    ['access'],
    ['scopes'],
    ['images'],
    ['upgrade', 'packages', 'acme', 'under-attack'],
    ['backup', 'export'],
    ['alerts', 'timeline'],
    ['system-update', 'placement', 'watch'],
    ['maintenance', 'key-rotation'],
    ['certificate-delivery'],
    ['rollout', 'license', 'gossip-keys', 'takeover'],
    ['nodes'],
    ['vault', 'certificates', 'signing-keys', 'blueprints'],
    ['manifests', 'cluster', 'election'],
    ['audit'],
    ['history'],
    ['telemetry'],
    ['peers'],
    ['etcd'],
    ['roster'],
    ['store', 'syslog', 'outgoing'],
    ['config'],
  ],
  agent: [
    ['.'],
    ['local-api'],
    ['cluster'],
    ['link', 'standalone'],
    ['system-update'],
    ['upgrade'],
    ['maintenance'],
    ['names'],
    ['converge'],
    ['certificates'],
    ['supervise', 'membership', 'observe', 'secrets'],
    ['lease', 'enrol'],
    ['host'],
    ['config'],
  ],
  hosts: [['add', 'remove'], ['check', 'lists'], ['ssh']],
} as const;

/** As formatted: `from './x.js'`, `import './x.js'`, `import('./x.js')`. */
const relativeImport = /\b(?:from |import |import\()'(\.[^']+)'/g;

type Layers = readonly (readonly string[])[];

function folderOf(file: string): string {
  const [first = '', ...rest] = file.split('/');
  if (rest.length > 0) return first;
  return first === 'config.ts' ? 'config' : '.';
}

/** Imports that don't go down, as `from -> to`. `sources`: texts by their paths below the package's `src`. */
function upwardImports(sources: ReadonlyMap<string, string>, table: Layers): string[] {
  const rank = new Map(table.flatMap((folders, index) => folders.map((folder) => [folder, index] as const)));
  return [...sources].flatMap(([file, text]) =>
    [...text.matchAll(relativeImport)].flatMap(([, specifier = '']) => {
      const imported = normalize(join(dirname(file), specifier)).replace(/\.js$/, '.ts');
      const [from, to] = [folderOf(file), folderOf(imported)];
      const goesDown = (rank.get(from) ?? Number.NaN) < (rank.get(to) ?? Number.NaN);
      return from === to || goesDown ? [] : [`${file} -> ${imported}`];
    }),
  );
}

/** Production code only: tests can import anything. */
function sourcesOf(name: string): Map<string, string> {
  const src = join(import.meta.dirname, '../../../packages', name, 'src');
  const files = readdirSync(src, { recursive: true, encoding: 'utf8' });
  const own = files.filter((file) => file.endsWith('.ts') && !/(\.test\.|\/sim\/)/.test(file));
  return new Map(own.map((file) => [file, readFileSync(join(src, file), 'utf8')]));
}

t.test('imports from the same or a higher layer are found, even of types', async (t) => {
  const table = [['.'], ['top', 'beside'], ['low']];
  const sources = new Map([
    ['main.ts', "import { a } from './top/a.js';"],
    [
      'top/a.ts',
      "import type { Low } from '../low/b.js';\nimport { readFile } from 'node:fs';\nimport './c.js';",
    ],
    ['low/b.ts', "import type { A } from '../top/a.js';"],
    ['top/c.ts', "export * from '../beside/d.js';"],
    ['low/e.ts', "export const later = () => import('../main.js');"],
    ['low/f.ts', "import { g } from '../unlisted/g.js';"],
  ]);
  t.strictSame(upwardImports(sources, table), [
    'low/b.ts -> top/a.ts',
    'top/c.ts -> beside/d.ts',
    'low/e.ts -> main.ts',
    'low/f.ts -> unlisted/g.ts',
  ]);
});

for (const [name, table] of Object.entries(layers)) {
  t.test(`the ${name}'s folders import only from those below them`, async (t) => {
    const sources = sourcesOf(name);
    t.ok(sources.size > 2);
    t.strictSame(upwardImports(sources, table), []);
  });
}
