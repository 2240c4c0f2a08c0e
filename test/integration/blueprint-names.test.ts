import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  builtinBlueprintsDir,
  loadBlueprints,
  parseReleasedHashes,
  releasedByName,
  releasedFile,
} from '@shoal/common';
import t from 'tap';

const root = join(import.meta.dirname, '../../..');
const builtIn = (await loadBlueprints([builtinBlueprintsDir()])).list();
const names = [...builtIn.map(({ name }) => name), 'adopted-'].join('|');

/** The table, and code that writes specs: recipes, adoption and the demo. */
const exempt =
  /released-blueprints\.ts|\/(recipes|adopt|adoption|demo|generated|testing)\/|adopt[\w-]*\.tsx?$|\.test\./;
/** Everyday words count only in a line about blueprints. */
const everyday = ['app', 'container', 'files'];
/** Files in which such a word names something else. Lines about blueprints count there too. */
const homonyms: Readonly<Record<string, readonly string[]>> = {
  'a program or its package': [
    'proxy/call-proxy',
    'proxy/proxy-steps',
    'steps/service-action',
    'check/judge-ports',
    'packages/needed',
  ],
  'a format of metrics or logs': [
    'rehearsal/backends',
    'host/idle-connections',
    'blueprint/blueprint',
    'blueprint-loader/blueprint-schema',
  ],
  'an adapter': ['adapters/adapters', 'balancers/test-route'],
  'a parameter': ['compiler/login-uses', 'spec-checks/check-logins', 'references/service-edges'],
  'a port or a log': ['ports/inbound-ports', 'words/log-words'],
  'a setting of single sign-on': ['keycloak-login', 'sso/provider-panel', 'sso/routes'],
  "a value of the demo's flag": ['serve/complete'],
};

function namesBlueprint(file: string, line: string): boolean {
  if (/^\s*(\/\/|\/?\*)/.test(line)) return false;
  const found = [
    ...line.matchAll(new RegExp(`'(${names})['@]|\`(${names})(?:@|\\$)|/\\^\\(?(${names})[(|@$/]`, 'g')),
  ];
  if (found.length === 0) return false;
  if (/blueprint\S* [!=]==|blueprint\S*\.startsWith|(test|has|includes)\(\S*blueprint/.test(line))
    return true;
  if (
    Object.values(homonyms)
      .flat()
      .some((one) => file.replace(/x$/, '').endsWith(`/${one}.ts`))
  )
    return false;
  return found.some((match) => !everyday.includes(match.slice(1).join('')));
}

t.test('only one table knows blueprints by name', async (t) => {
  const files = readdirSync(join(root, 'packages'))
    .flatMap((name) =>
      readdirSync(join(root, `packages/${name}/src`), { recursive: true }).map(
        (file) => `packages/${name}/src/${file}`,
      ),
    )
    .filter((file) => /\.tsx?$/.test(file) && !exempt.test(file));
  t.ok(files.length > 1000);
  const found = files.flatMap((file) =>
    readFileSync(join(root, file), 'utf8')
      .split('\n')
      .flatMap((line, index) => (namesBlueprint(file, line) ? `${file}:${index + 1}` : [])),
  );
  t.strictSame(found, [], 'decide by kindOf(blueprint) instead');
});

t.test('the search finds comparisons, patterns and lists', async (t) => {
  for (const line of ["blueprint.name === 'app'", '/^postgresql(@|$)/.test(name)', "  'nginx-lb',"])
    t.ok(namesBlueprint('a/new.ts', line), line);
  t.ok(namesBlueprint('a/compiler/login-uses.ts', "blueprint?.name !== 'haproxy'"));
});

t.test('a new version declares its kind, which is that of its released versions', async (t) => {
  const released = parseReleasedHashes(readFileSync(join(builtinBlueprintsDir(), releasedFile), 'utf8'));
  for (const { name, version, kind } of builtIn.filter((one) => !released.has(`${one.name}@${one.version}`)))
    t.equal(
      kind,
      releasedByName(name)?.laterKind ?? releasedByName(name)?.kind ?? kind ?? 'a kind',
      `${name}@${version}`,
    );
});
