import { t } from 'tap';
import { preferSite } from './prefer-site.js';

/** The first letter of a name is its site. */
const nodes = (names: string, service = 'web') =>
  names
    .split(' ')
    .map((name) => ({ name, site: name.charAt(0), services: { [service]: 'healthy' as const } }));

function backups(pool: string, all: string, site = 'e'): string {
  const known = [...nodes(all), ...nodes('e7 e8 e9', 'other')];
  return preferSite(nodes(pool), 'web', { site, nodes: known })
    .flatMap(({ name, isBackup }) => (isBackup ? name : []))
    .join(' ');
}

t.test('other sites are backups while at least half of the local instances serve', async (t) => {
  t.equal(backups('e1 n1 w1', 'e1 n1 w1'), 'n1 w1');
  t.equal(backups('e1 w1', 'e1 e2 w1 w2 w3'), 'w1');
  t.equal(backups('e1 e2 w1', 'e1 e2 e3 e4 w1'), 'w1');
  t.equal(backups('e1 w1', 'e1 e2 w1', 'w'), 'e1');
});

t.test('with fewer, traffic spills over to all members', async (t) => {
  t.equal(backups('e1 w1', 'e1 e2 e3 w1'), '');
  t.equal(backups('w1', 'e1 w1'), '');
  t.equal(backups('n1 w1', 'n1 w1'), '', 'in a site without instances');
});

t.test('a node counts once, also with a second copy or an offline agent', async (t) => {
  t.equal(backups('e1 e1 w1', 'e1 e2 e3 w1'), '');
  t.equal(backups('e1 w1', 'e1 e2 e2 w1'), 'w1');
});
