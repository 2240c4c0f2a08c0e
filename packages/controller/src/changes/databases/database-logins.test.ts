import { builtinBlueprintsDir, createBlueprintSet, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { oldBlueprints } from '@shoal/common/testing/old-blueprints';
import t from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { logger } from '../../controller.test.support.js';
import { DatabaseLogins } from './database-logins.js';
import { removedDatabaseWarnings } from './removed-databases.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

function revision(names: string[]) {
  const service = (own: string[]) => {
    const databases = Object.fromEntries(own.map((name) => [name, { password: 'x' }]));
    return { blueprint: 'postgresql', nodes: ['a'], params: { databases } };
  };
  return { blueprints, spec: { cluster: 'c', services: { db: service(names), other: service(['blog']) } } };
}
const [both, one] = [revision(['shop', 'blog']), revision(['shop'])];

function scene() {
  const state = { inUse: [both], disabled: [] as string[], now: 0, isDown: false, isPaused: false };
  const store = new MemoryStore();
  const lead = () =>
    new DatabaseLogins({
      ...{ store, logger, now: () => state.now, isPaused: () => state.isPaused },
      revisionsInUse: async () => state.inUse,
      async disable({ service, name }) {
        if (state.isDown) throw new Error('No primary');
        state.disabled.push(`${service}/${name}`);
      },
    });
  /** Each by another leader. */
  async function after(...steps: (typeof both)[][]): Promise<string[]> {
    for (state.inUse of steps) await lead().check();
    return state.disabled;
  }
  return { state, lead, after };
}

t.test('a login is disabled once, and only when the removal has succeeded', async (t) => {
  const { after } = scene();
  t.same(await after([both], [both, one], [both], [both, one]), []);
  t.same(await after([one], [one]), ['db/blog']);
});

t.test('a user that only a failed revision has listed may be hand-made, and stays', async (t) => {
  t.same(await scene().after([one], [one, both], [one]), []);
});

t.test('it waits for a rollout that brings the database back, and for the end of a hold', async (t) => {
  const { after, state } = scene();
  t.same(await after([both], [one, both]), []);
  state.isPaused = true;
  t.same(await after([one]), []);
  state.isPaused = false;
  t.same(await after([one]), ['db/blog']);
});

t.test('a failure is reported until a retry succeeds', async (t) => {
  const { state, lead } = scene();
  const logins = lead();
  await logins.check();
  Object.assign(state, { inUse: [one], isDown: true });
  await logins.check();
  state.isDown = false;
  await logins.check();
  t.match(logins.notices(), [{ text: /blog can still log in to db.*No primary/ }]);
  state.now += 5000;
  await logins.check();
  t.same([state.disabled, logins.notices()], [['db/blog'], []]);
});

t.test('the plan says what happens to the login', async (t) => {
  t.match(removedDatabaseWarnings(both, one), [/blog is removed from db.*can't log in/]);
  t.same(removedDatabaseWarnings(one, both), []);
});

t.test(
  "a stored blueprint that can't disable logins isn't asked to",
  { skip: needs('git', 'git-history') },
  async (t) => {
    const stored = createBlueprintSet(await oldBlueprints('postgresql@1.1.0'));
    const old = { ...revision(['shop']), blueprints: stored };
    t.match(removedDatabaseWarnings(both, old), [/can still log in/]);
    t.same(await scene().after([both], [old]), []);
  },
);

t.test("another service's rollout doesn't keep a removed login alive", async (t) => {
  const [disabled, active] = [[] as string[], [both]];
  const logins = new DatabaseLogins({
    ...{ store: new MemoryStore(), logger, now: () => 0, isPaused: () => false },
    revisionsInUse: async (service) => (service === 'db' ? active : [both, both, ...active]),
    disable: async ({ service, name }) => void disabled.push(`${service}/${name}`),
  });
  await logins.check();
  active[0] = one;
  await logins.check();
  t.same(disabled, ['db/blog']);
});
