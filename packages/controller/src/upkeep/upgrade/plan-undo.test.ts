import t from 'tap';
import { planUndo, type UndoFacts } from './plan-undo.js';
import { upgradeView } from './upgrade.test.support.js';

const upgrade = {
  view: { ...upgradeView, status: 'failed', startedAt: 5, endedAt: 9 },
  storeFormat: 2,
} as const;
const host = { ...upgradeView, phase: 'upgraded' } as const;
const old = { name: 'web1', agentVersion: '1.0.0' };
const facts: UndoFacts = { storeFormat: 3, host, agents: [old, { name: 'new', agentVersion: '' }], now: 10 };

t.test('a controller returns with the copy of its store, if it has converted that', async (t) => {
  t.strictSame(planUndo(upgrade, facts), { version: '1.0.0', losesChangesSince: 5 });
  t.has(planUndo(upgrade, { ...facts, storeFormat: 2 }), { losesChangesSince: null });
});

t.test("it doesn't return below its agents, or without its previous packages", async (t) => {
  const agents = [old, { name: 'web2', agentVersion: '2.0.0' }];
  t.match(planUndo(upgrade, { ...facts, agents }), { message: /these agents are newer: web2$/ });
  t.match(planUndo(upgrade, { ...facts, now: 8 * 86_400_000 }), { message: /older than a week/ });
  for (const state of [undefined, { ...host, id: 'other' }, { ...host, phase: 'rolled-back' as const }])
    t.match(planUndo(upgrade, { ...facts, host: state }), { message: /no upgrade of this controller/ });
  t.match(planUndo(undefined, facts), { reason: 'upgrade-impossible' });
});
