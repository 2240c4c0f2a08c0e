import t from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { address, password, refusal, root, Team } from '../people/access/access.test.support.js';
import { completeFirstRun } from '../people/access/first-run.js';
import { invitedUser } from '../people/access/invitations.js';
import { ApiTokens } from '../people/api-tokens/api-tokens.js';
import { createAuditLog } from '../records/audit/audit.js';

/** Creates an invitation and a first-run link. Returns functions that open them. */
async function linksBy({ people, store, now }: Team, actor: Actor) {
  const token = new URL(await people.resetConsole(actor)).searchParams.get('token') ?? '';
  const { url } = await people.add({ name: 'bo', role: 'admin' }, actor);
  return {
    invitation: () => invitedUser(store, new URL(url).hash.slice(1), now),
    firstRun: () => completeFirstRun(store, { token, name: 'cy', password, address }, now),
  };
}

t.test('links end with the API token that created them, but survive a routine rotation', async (t) => {
  for (const names of [[], ['ann'], ['ann', 'dan']]) {
    const team = new Team();
    for (const name of names) await team.logIn(name, 'admin');
    const tokens = new ApiTokens({
      store: team.store,
      cluster: { id: 'c'.repeat(20), authority: { fingerprint: 'a'.repeat(64) } },
      audit: createAuditLog(team.store),
      now: () => team.now,
    });
    const create = () => tokens.create({ name: 'setup', role: 'admin' }, root);
    const links = await linksBy(team, await tokens.verify((await create()).token, { door: 'http' }));
    await tokens.rotate({ name: 'setup' }, root);
    await t.resolves(links.invitation());
    await tokens.revoke('setup');
    await create();
    await t.rejects(links.invitation(), refusal('invitation-invalid'));
    await t.rejects(links.firstRun(), refusal('first-run-link-outdated'), `with ${names.length} users`);
  }
});

t.test('links end with the admin credentials that created them', async (t) => {
  const team = new Team();
  const links = await linksBy(team, { ...root, credential: { kind: 'certificate', id: '1' } });
  await t.resolves(links.invitation());
  await team.store.transact({ writes: [putJson(keys.adminGeneration, 1)] });
  await t.rejects(links.invitation(), refusal('invitation-invalid'));
  await t.rejects(links.firstRun(), refusal('first-run-link-outdated'));
});
