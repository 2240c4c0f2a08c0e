import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError, type SigningKey, version, wordParts } from '@shoal/common';
import t from 'tap';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { isRestored } from '../../base/store/restored.js';
import type { Store } from '../../base/store/store.js';
import { desiredManifest, type Target, Targets } from '../../fleet/nodes/targets.js';
import type { RolloutNode } from '../../fleet/rollout/state.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { restoreBackup } from '../../host-commands.js';
import { createUsers } from '../../people/access/users.js';
import type { TokenRecord } from '../../people/api-tokens/token-record.js';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import { Manifests } from '../../records/manifests/manifests.js';
import { type Head, type RevisionRecord, Revisions } from '../../records/manifests/revisions.js';
import { withStore } from '../backup/store-copies.js';
import { openCopy } from '../checkpoint.js';
import { readOutline } from '../snapshot.js';
import { migrateCopy, migrateStore, readStoreVersion, storeFormat, thisProgram } from './migrate-store.js';
import { crashingAt, lastRelease, migrate, released, saved, unpacked } from './saved-stores.test.support.js';

const archives = (await readdir(released, { recursive: true })).filter((name) => name.endsWith('.tar.gz'));
const isBackup = (archive: string): boolean => archive.endsWith('/backup.tar.gz');
async function textsUnder(store: Store, prefix: string): Promise<string[]> {
  const entries = await store.list(prefix, { limit: 10_000 });
  return entries.map(({ key, value }) => `${key} ${Buffer.from(value)}`);
}

/** What each node should run, by the rules of the releases up to 0.4.0. */
async function wantedBefore(store: Store): Promise<unknown[]> {
  const manifests = manifestsOf(store);
  const head = (await getJson<Head>(store, keys.head))?.value;
  const wanted: unknown[] = [];
  for (const node of await listJson<NodeRecord>(store, keys.nodes)) {
    const stored = await getJson<{ revision: number; services?: Target['services'] }>(
      store,
      keys.target(node.name),
    );
    const { revision = 0, services = {} } = stored?.value ?? {};
    const own = Object.entries(services).map(([name, one]) => [name, one.revision] as const);
    const exceptions = { ...head?.services, ...Object.fromEntries(own) };
    for (const one of [revision, ...Object.values(exceptions)]) await manifests.prepare(one);
    wanted.push(hashOf(manifests.mixed(node, revision, exceptions)));
  }
  return wanted;
}

async function wantedNow(store: Store): Promise<unknown[]> {
  const [manifests, targets] = [manifestsOf(store), new Targets()];
  await targets.load(store);
  for (const revision of targets.revisions()) await manifests.prepare(revision);
  return (await listJson<NodeRecord>(store, keys.nodes)).map((node) =>
    hashOf(desiredManifest(node, { targets, manifests })),
  );
}

const manifestsOf = (store: Store): Manifests =>
  new Manifests(store, new Revisions(store), { id: 'id', privateKeyPem: '' });

function hashOf(manifest: ReturnType<Manifests['at']>): string {
  if (manifest === undefined || ShoalError.is(manifest)) throw manifest ?? new Error('no target');
  return manifest.hash;
}

/** What must not depend on the format: what is signed, sealed or hashed. */
async function invariantsOf(store: Store): Promise<unknown[]> {
  // A head with a base is converted. Then the controller only makes a new checkpoint.
  const outline = await readOutline(store);
  outline.set(keys.head, {
    latest: outline.head.latest,
    active: outline.head.active,
    open: outline.head.open,
  });
  const prefixes = [
    'audit/n',
    'audit-chain',
    'cluster/upgrade',
    keys.cluster,
    keys.blueprints,
    keys.secretValues,
  ];
  return [
    outline.digest,
    (await listJson<RevisionRecord>(store, keys.revisions)).map(({ door, summary, ...rest }) => rest),
    await Promise.all(prefixes.map((prefix) => textsUnder(store, prefix))),
  ];
}

for (const archive of archives.filter((one) => !isBackup(one))) {
  t.test(`${archive}: it gets today's shapes, and nodes should run the same`, async (t) => {
    const store = await saved(archive);
    const before = [await wantedBefore(store), await invariantsOf(store)];
    await migrate(store);
    t.strictSame([await wantedNow(store), await invariantsOf(store)], before);
    t.strictSame(await readStoreVersion(store), { format: storeFormat, version });
    const [revisions, rollouts] = [
      await listJson<RevisionRecord>(store, keys.revisions),
      await listJson<Header>(store, keys.rollouts),
    ];
    t.ok(revisions.every(({ door, summary }) => door !== undefined && summary.text !== ''));
    t.match(revisions[0]?.summary.text, /^Added /);
    t.ok(rollouts.every(({ services, policy }) => Array.isArray(services) && policy.watchMs >= 0));
    t.ok(rollouts.at(-1)?.services.length, 'the newest rollout owns services');
    for (const { current } of await listJson<TokenRecord>(store, keys.apiTokens)) {
      const { id } = (await createUsers(store).get(current.issuedBy)) ?? {};
      t.strictSame(current.owner, id && { name: current.issuedBy, id }, 'a token ends with its admin');
    }
    for (const { failure } of await listJson<RolloutNode>(store, 'rollout-nodes/'))
      if (failure !== null) t.equal(wordParts(failure.parts), failure.message);
  });

  t.test(
    `${archive}: after a crash at any write, 0.4.0 refuses it and the next start completes it`,
    async (t) => {
      // Only the ids of format 1's users are random.
      const all = async (store: Store) =>
        (await textsUnder(store, '')).join('\n').replaceAll(/"(id|userId)":"[\da-f-]{36}"/g, '');
      const whole = await saved(archive);
      await migrate(whole);
      for (let writes = 1; ; writes += 1) {
        const store = await saved(archive);
        if (
          await migrate(crashingAt(store, writes)).then(
            () => true,
            () => false,
          )
        )
          break;
        await t.rejects(migrate(store, lastRelease), /only reads formats up to 2/);
        await migrateStore(store, thisProgram, () =>
          Promise.reject(new Error('a half-converted store is no copy')),
        );
        t.ok((await all(store)) === (await all(whole)), `crash after ${writes} transactions`);
      }
    },
  );
}

for (const archive of archives.filter(isBackup)) {
  t.test(`${archive}: a restore and a node's copy are converted`, async (t) => {
    const directory = await unpacked(archive);
    const name = archive.startsWith('ef3ba15e') ? 'demo' : 'shoal';
    const dataDir = join(directory, 'restored');
    const configFile = join(
      t.testdir({ 'c.yaml': JSON.stringify({ cluster: { name }, dataDir }) }),
      'c.yaml',
    );
    const [backup, keyFile] = [join(directory, 'backup.age'), join(directory, 'backup.key')];
    await restoreBackup({ configFile, backup, keyFile, by: 'ann', confirm: async () => undefined });
    const identity = await withStore(dataDir, async (store) => {
      t.strictSame(await readStoreVersion(store), { format: storeFormat, version });
      t.ok(await isRestored(store, keys.rollout(1)), 'converted values count as restored');
      return getJson<{ signingKey: SigningKey }>(store, keys.cluster);
    });
    if (identity === undefined) throw new Error('no identity');
    const { snapshot, mark } = await openCopy(
      await readFile(join(directory, 'node-4/checkpoint.copy')),
      identity.value.signingKey,
    );
    t.equal(snapshot.digest, mark.digest);
    t.match(snapshot.value(keys.revision(mark.revision)), { summary: { text: String } });
    t.ok(snapshot.under<Header>(keys.rollouts).every(({ services }) => Array.isArray(services)));
  });
}

t.test("a node's copy in a newer format is refused", async (t) => {
  await t.rejects(migrateCopy(new MemoryStore(), storeFormat + 1), /only reads formats up to/);
});

t.test("a damaged value, and a spec that doesn't parse, don't stop the conversion", async (t) => {
  const store = await saved('096d33e/controller.tar.gz');
  const first = (await getJson<RevisionRecord>(store, keys.revision(1)))?.value;
  const damaged = { type: 'put', key: 'audit/1', value: Buffer.from('{') } as const;
  await store.transact({ writes: [damaged, putJson(keys.revision(1), { ...first, spec: 'services: 1' })] });
  await migrate(store);
  t.same((await store.get(damaged.key))?.value, damaged.value);
  t.has((await getJson(store, keys.revision(1)))?.value, { summary: { text: 'Its changes are unknown' } });
});
