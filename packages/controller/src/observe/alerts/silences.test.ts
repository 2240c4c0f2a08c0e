import t from 'tap';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { Silences } from './silences.js';

const reason = 'Work';

function open() {
  const clock = { now: 0 };
  const known = () => ({ node: ['n1', 'n2'], service: ['web', 'db'], alert: ['node-down'] });
  const deps = { store: new MemoryStore(), known, now: () => clock.now };
  return { clock, deps, silences: new Silences(deps) };
}

t.test('a silence outlasts a restart, and ends by itself', async (t) => {
  const { clock, deps, silences } = open();
  const made = await silences.add({ node: 'n1', reason }, 'ann');
  const next = new Silences(deps);
  await next.load();
  t.strictSame(next.list(), [made]);
  clock.now = 2 * 3_600_000;
  t.strictSame([next.list(), next.notices()], [[], []]);
  await t.rejects(next.remove(made.id), /no such silence/);
});

t.test('a silence needs a known target and an end', async (t) => {
  const { silences } = open();
  await t.rejects(silences.add({ reason }, 'ann'), /needs a node, a service or the code/);
  await t.rejects(silences.add({ service: 'wbe', reason }, 'ann'), /no service "wbe".*web/);
  await t.rejects(silences.add({ node: 'n1', duration: '31d', reason }, 'ann'), /up to 30 days/);
});

t.test('a caller with a scope sees and changes only what is wholly in it', async (t) => {
  const { silences } = open();
  const layout = { siteOf: (node: string) => (node === 'n1' ? 'east' : 'west'), runs: () => true };
  const scope = new ResolvedScope({ name: 'wim', scope: { sites: ['east'], services: ['web'] } }, layout);
  for (const target of [
    { node: 'n1' },
    { service: 'web' },
    { alert: 'node-down' },
    { node: 'n2', service: 'web' },
  ]) {
    await t.rejects(silences.add({ ...target, reason }, 'wim', scope), { code: 'permission_denied' });
    const { id } = await silences.add({ ...target, reason }, 'ann');
    await t.rejects(silences.remove(id, scope), { code: 'permission_denied' });
  }
  const own = await silences.add({ node: 'n1', service: 'web', reason }, 'wim', scope);
  t.strictSame(silences.list(scope), [own]);
});
