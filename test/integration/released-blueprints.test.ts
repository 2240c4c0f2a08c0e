import { createHash } from 'node:crypto';
import { appendFileSync, cpSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { builtinBlueprintsDir } from '@shoal/common';
import t from 'tap';
import { parse } from 'yaml';

// Released versions of the built-in blueprints and of the kit never change. At a release, freeze and list the new ones:
//   node test/dist/integration/released-blueprints.test.js --release

const root = join(import.meta.dirname, '../../..');
const list = 'test/integration/released/blueprints.txt';
const kit = 'blueprint-kit';
const frozen = 'blueprints/released';

const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');

/** What `sha256sum` prints for the files below a folder, in the order of their names. It follows links. */
function sumsOf(folder: string, below = '.'): string[] {
  return readdirSync(join(root, folder, below))
    .filter((name) => name !== '__pycache__')
    .sort()
    .flatMap((name) => {
      const path = join(root, folder, below, name);
      if (statSync(path).isDirectory()) return sumsOf(folder, `${below}/${name}`);
      return `${sha256(readFileSync(path))}  ${below}/${name}\n`;
    });
}

function foldersIn(parent: string): string[] {
  return readdirSync(join(root, parent))
    .map((name) => `${parent}/${name}`)
    .filter((folder) => statSync(join(root, folder)).isDirectory());
}

function versionIn(folder: string, name: string, version: string) {
  return { folder, name, version, id: `${name}@${version}`, digest: sha256(sumsOf(folder).join('')) };
}

const present = [
  ...foldersIn(kit).map((folder) => versionIn(folder, kit, folder.slice(kit.length + 1))),
  ...[frozen, relative(root, builtinBlueprintsDir())].flatMap(foldersIn).map((folder) => {
    const { name, version } = parse(readFileSync(join(root, folder, 'blueprint.yaml'), 'utf8'));
    return versionIn(folder, name, version);
  }),
];
const released = readFileSync(join(root, list), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split(' '));
const unreleased = present.filter(({ id }) => !released.some(([known]) => known === id));

const changed = released.flatMap(([id, digest]) => {
  const found = present.filter((one) => one.id === id);
  if (!found.some(({ folder }) => folder.startsWith(kit) || folder.startsWith(frozen)))
    return `${id} is released, but no folder has it. Restore it: a blueprint as ${frozen}/NAME-VERSION/, the kit as ${kit}/NUMBER/.`;
  return found
    .filter((one) => one.digest !== digest)
    .map(({ folder, name }) => {
      const advice =
        name === kit
          ? 'make it in a copy with the next number'
          : `make it in blueprints/${name}/, with a new version`;
      return `${id} is released, but a file in ${folder}/ (or one that it links to) was changed, added or removed. Undo the change, and ${advice}. Don't edit ${list}.`;
    });
});
const surplus = [...new Set(unreleased.map(({ name }) => name))].flatMap((name) => {
  const folders = unreleased.filter((one) => one.name === name).map(({ folder }) => folder);
  return folders.length === 1
    ? []
    : `${name} has unreleased versions in ${folders.join(' and ')}. Merge them: a release has one new version. If one of them was released, add it to ${list} from that release.`;
});

t.same(changed, [], 'released versions are unchanged');
t.same(surplus, [], 'each blueprint and the kit have at most one unreleased version');

if (process.argv.includes('--release') && t.passing()) {
  for (const { folder, name, version } of unreleased.filter((one) => one.name !== kit))
    cpSync(join(root, folder), join(root, frozen, `${name}-${version}`), { recursive: true });
  appendFileSync(join(root, list), unreleased.map(({ id, digest }) => `${id} ${digest}\n`).join(''));
  t.comment(`added to ${list}: ${unreleased.map(({ id }) => id).join(', ') || 'nothing'}`);
}
