import { randomBytes } from 'node:crypto';
import t from 'tap';
import { keys } from '../base/store/keys.js';
import { admin, specOf } from '../controller.test.support.js';
import { mergeServiceCertificates } from './merge-certificates.js';
import { Scene } from './scene.test.support.js';
import { Snapshot } from './snapshot.js';

t.setTimeout(300_000);

t.test('a copy of almost 4 MiB is adopted, and a larger state still causes a hold', async (t) => {
  const scene = await Scene.create(t);
  const loseSecrets = async (from: number, to: number): Promise<void> => {
    // In one turn of the queue, so that they share a checkpoint.
    await scene.parts.queue.run(async () => {
      for (let n = from; n < to; n += 1)
        await scene.parts.vault.set(`key${n}`, randomBytes(30_000).toString('hex'), 'ann', new Set());
    });
    await scene.checkpointed();
    await scene.restore();
    await scene.connect('a', 'b');
  };
  await loseSecrets(0, 50);
  t.ok((scene.agent('a').checkpoint?.copy?.length ?? 0) > 4_000_000);
  await scene.parts.recovery.decide('adopt', admin);
  t.equal(scene.parts.vault.names().length, 50);
  await loseSecrets(50, 55);
  t.match(await scene.parts.recovery.view(), { ahead: [{ node: 'a' }, { node: 'b' }], newer: null });
});

t.test('without secrets.key, newer secrets are left out, and no node changes', async (t) => {
  const scene = await Scene.create(t);
  await scene.parts.secrets.set('key', 'a secret value', admin);
  await scene.apply(specOf('two'));
  await scene.checkpointed();
  await scene.restore('secrets.key');
  await scene.connect('a', 'b');
  t.match((await scene.parts.recovery.view()).warnings, [/^secrets.key wasn't restored/]);
  t.same(await scene.parts.recovery.decide('adopt', admin), { revision: 2, rollout: 'none' });
  await scene.delivered();
  t.same([scene.parts.vault.names(), scene.agent('a').offers], [[], []]);
  await scene.restart();
  await t.resolves(scene.parts.secrets.set('key', 'a secret value', admin));
});

t.test('a restored controller adopts a certificate that was renewed after the backup', async (t) => {
  const scene = await Scene.create(t);
  const issue = (name: string, days: number) =>
    scene.parts.certificates.issue({ name, hosts: [], days }, admin);
  await issue('db', 10);
  await scene.backUp();
  await scene.connect('a', 'b');
  const { version } = await issue('db', 20);
  await issue('cache', 30);
  await scene.checkpointed();
  await scene.restore();
  await scene.connect('a', 'b');
  t.same((await scene.parts.recovery.view()).newer?.changes, [
    'Certificate cache was added',
    'Certificate db was renewed',
  ]);
  await scene.parts.recovery.decide('adopt', admin);
  t.match(await scene.parts.certificates.list(), [{ name: 'cache' }, { name: 'db', version }]);
  t.match(await scene.parts.certificateStore.previous('db'), { days: 10 });
});

t.test('the CA that clients trust replaces one that was created after the restore', async (t) => {
  const next = new Snapshot([[keys.serviceAuthority, { certificatePem: 'new' }]]);
  const copy = new Snapshot([[keys.serviceAuthority, { certificatePem: 'trusted' }]]);
  t.strictSame([...mergeServiceCertificates(next, copy)], []);
  t.strictSame(next.get(keys.serviceAuthority), { certificatePem: 'trusted' });
});
