import t from 'tap';
import { address, otherPassword, password, refusal, root, Team } from './access.test.support.js';

const change = { currentPassword: password, newPassword: otherPassword };

t.test('a password change needs the current password, and ends the other sessions', async (t) => {
  const team = new Team();
  const [here, there] = [await team.logIn('bo'), await team.logIn('bo')];
  await t.rejects(
    team.account.changePassword({ ...change, currentPassword: 'x' }, here),
    refusal('password-wrong'),
  );
  await t.rejects(
    team.account.changePassword({ ...change, newPassword: 'password1234' }, here),
    refusal('password-common'),
  );
  t.same(await team.account.changePassword(change, here), { ended: 1 });
  t.same(await team.areIn(here, there), [true, false]);
  await t.resolves(team.checkLogin('bo', otherPassword, address));
});

t.test("a password change in progress can't undo a reset", async (t) => {
  const team = new Team();
  const refused = t.rejects(
    team.account.changePassword(change, await team.logIn('bo')),
    refusal('password-wrong'),
  );
  await team.people.resetPassword({ name: 'bo' }, root);
  await refused;
  t.equal((await team.users.require('bo')).password, undefined);
});

t.test('people see and end only their own sessions, with their password', async (t) => {
  const team = new Team();
  const [here, there, cy] = [await team.logIn('bo'), await team.logIn('bo'), await team.logIn('cy')];
  const { sessions } = await team.account.view(here);
  t.equal(sessions.length, 2);
  const id = sessions.find(({ isCurrent }) => !isCurrent)?.id ?? '';
  await t.rejects(team.account.endSessions({ id, password }, cy), refusal('session-not-found'));
  await t.rejects(team.account.endSessions({ id }, here), refusal('password-wrong'));
  await team.account.endSessions({ id, password }, here);
  t.same(await team.areIn(here, there, cy), [true, false, true]);
});
