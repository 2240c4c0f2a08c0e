import type { RunningController } from '@shoal/controller';
import type { Test } from 'tap';
import { clientOf, type Release, type RestClient } from './released-data.js';

interface Revision {
  readonly number: number;
  readonly spec: string;
}

/** Checks what the store and the backup of every release have. Returns a client that has logged in as ann. */
export async function checkContents(
  t: Test,
  release: Release,
  controller: RunningController,
): Promise<RestClient> {
  const client = clientOf(controller);
  const { get, post, logIn } = client;
  t.equal(await logIn('ann'), 200, 'the user logs in');
  const { revisions } = await get<{ revisions: unknown[] }>('/revisions');
  t.match(revisions, [
    { number: 3, reason: 'third', author: release.author, status: 'active' },
    { number: 2, reason: 'second', status: 'superseded' },
    { number: 1, reason: 'demo', status: 'superseded' },
  ]);
  const { spec } = await get<Revision>('/revision?number=3');
  t.match(spec, release.note);
  const { blueprints } = await get<{ blueprints: { name: string; version: string }[] }>('/blueprints');
  t.ok(blueprints.some(({ name, version }) => name === 'note' && version === '1.2.3'));
  const { secrets } = await get<{ secrets: { name: string; version: string }[] }>('/secrets');
  t.equal(secrets.find(({ name }) => name === 'note-text')?.version, release.secretVersion);
  // This includes decrypting the secret.
  t.match(await post('/spec/plan', { spec }), { nodes: [{}, {}, {}] });
  t.match(await get('/nodes/node-2'), { site: release.site, drainAsked: ['*'], running: { revision: 3 } });
  t.same((await controller.parts.auditKeeper.verify()).problems, [], 'the audit chain is intact');
  const { entries } = await get<{ entries: unknown[] }>('/audit?operation=spec.apply');
  t.ok(entries.length >= 2, 'the audit log has the applies');
  return client;
}

/** Applies the newest spec, pins included, with another answer of the service `web`. Returns the new revision. */
export async function checkSpecApplies(t: Test, { get, post }: RestClient): Promise<number> {
  const { revisions } = await get<{ revisions: Revision[] }>('/revisions');
  const newest = await get<Revision>(`/revision?number=${revisions[0]?.number}`);
  const spec = newest.spec.replace(/body: ("[^"]*"|\w+)/, 'body: applied');
  t.not(spec, newest.spec);
  const answer = await post('/spec/apply', { spec });
  t.match(answer, { revision: newest.number + 1 }, 'the spec applies');
  t.match(await get(`/revision?number=${newest.number + 1}`), { spec: 'body: applied' });
  return newest.number + 1;
}
