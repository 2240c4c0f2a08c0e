import t from 'tap';
import { address, password, refusal, root, Team } from './access.test.support.js';
import { completeFirstRun, offerFirstRun, repeatFirstRun } from './first-run.js';

const complete = ({ store, now }: Team, token = '') =>
  completeFirstRun(store, { token, name: 'ann', password, address }, now);
const outdated = refusal('first-run-link-outdated');

t.test('a reset removes the only user at once', async (t) => {
  const team = new Team();
  const token = await repeatFirstRun(team.store, await team.logIn('ann', 'admin'), team.now);
  t.same([await team.users.list(), await team.sessions.list()], [[], []]);
  t.has(await complete(team, token), { name: 'ann', role: 'admin' });
});

t.test('in a team, a reset replaces only the user whose name is entered', async (t) => {
  const team = new Team();
  const all = [await team.logIn('ann', 'admin'), await team.logIn('bo', 'admin')];
  const reset = () => repeatFirstRun(team.store, root, team.now);
  const late = await reset();
  team.now += 3_600_000;
  await t.rejects(complete(team, late), outdated, 'after an hour');
  const beforeStart = await reset();
  await offerFirstRun(team.store);
  await t.rejects(complete(team, beforeStart), refusal('first-run-link-used'), 'after a restart');
  t.same(await team.areIn(...all), [true, true]);
  await complete(team, await reset());
  t.same(await team.areIn(...all), [false, true]);
});

t.test('the link in the log ends when an admin has joined in another way', async (t) => {
  const team = new Team();
  const token = await offerFirstRun(team.store);
  await team.logIn('bo', 'admin');
  await t.rejects(complete(team, token), outdated);
});
