import { existsSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { findProgram, knownNeeds, type Need, needsFrom } from './needs.js';

const no = () => false;
const table = {
  present: { packages: ['present'], isMet: () => true },
  web: { packages: ['web', 'shared'], isMet: no },
  proxy: { packages: ['proxy', 'shared'], isMet: no },
  peer: { script: 'scripts/peer.mjs', isMet: no },
  root: { remedy: 'run as root', isMet: no },
  ipv6: { remedy: 'enable it', optional: true, isMet: no },
};

t.test('the reason names only what is missing, and how to get it', async (t) => {
  const needs = needsFrom(table, {});
  t.equal(needs(), false);
  t.equal(needs('present'), false);
  t.equal(needs('present', 'web', 'web'), 'needs web: apt-get install web shared');
  t.equal(
    needs('peer', 'web', 'root', 'proxy'),
    'needs peer, web, root, proxy: apt-get install web shared proxy; node scripts/peer.mjs --install; run as root',
  );
});

t.test('in CI, what is missing is an error unless it is optional', async (t) => {
  const needs = needsFrom(table, { CI: 'true' });
  t.equal(needs('present'), false);
  t.equal(needs('present', 'ipv6'), 'needs ipv6: enable it');
  t.throws(() => needs('web'), new Error('needs web: apt-get install web shared'));
  t.throws(() => needs('ipv6', 'root'), new Error('needs ipv6, root: enable it; run as root'));
});

t.test('a need is checked once, and only when a test asks for it', async (t) => {
  const checked: string[] = [];
  const need = (name: string): Need => ({ remedy: name, isMet: () => checked.push(name) < 0 });
  const needs = needsFrom({ a: need('a'), b: need('b') }, {});
  t.equal(needs('a'), needs('a'));
  t.same(checked, ['a']);
});

t.test('programs are found in PATH', async (t) => {
  t.match(findProgram('sh'), /^\/.*\/sh$/);
  t.equal(findProgram('no-such-program'), undefined);
});

t.test('each known need says how to get it', async (t) => {
  for (const [name, { packages, script, remedy }] of Object.entries<Need>(knownNeeds)) {
    const hasScript = script !== undefined && existsSync(join(import.meta.dirname, '../../../..', script));
    t.ok(packages?.length || hasScript || remedy, name);
  }
});
