import { randomBytes } from 'node:crypto';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { startEtcd } from '../../base/etcd/etcd.test.support.js';
import { claimPrefix, EtcdClient, EtcdStore } from '../../base/etcd/index.js';
import { copyData } from '../../base/store/copy.js';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { RolloutNode } from '../../fleet/rollout/state.js';
import type { Header } from '../../fleet/rollout/stored.js';
import type { RevisionRecord } from '../../records/manifests/revisions.js';
import { crashingAt, lastRelease, migrate, saved } from './saved-stores.test.support.js';

t.test(
  'in etcd, 5,000 nodes and 10,000 revisions are converted, despite a crash',
  { skip: needs('etcd') },
  async (t) => {
    const old = await saved('46fb25b1/controller.tar.gz');
    const like = async (key: string) => (await getJson<object>(old, key))?.value;
    const [node, target] = [await like(keys.node('node-1')), await like(keys.target('node-1'))];
    const [record, header] = [await like(keys.revision(3)), await like(keys.rollout(3))];
    const numbers = (count: number) => Array.from({ length: count }, (_, index) => index + 4);
    const failure = { service: 'web', step: 'conf', message: 'It broke', output: '', undone: true };
    await old.transact({
      writes: [
        ...numbers(5000).flatMap((number) => {
          const name = `node-${number}`;
          return [
            putJson(keys.node(name), { ...node, name }),
            putJson(keys.target(name), { ...target, node: name }),
            putJson(keys.rolloutNodes(3) + name, { node: name, failure }),
          ];
        }),
        ...numbers(10_000).flatMap((number) => [
          putJson(keys.revision(number), { ...record, number }),
          putJson(keys.rollout(number), { ...header, revision: number, from: number - 1 }),
        ]),
        putJson(keys.head, { latest: 10_003, active: 10_003 }),
      ],
    });
    const client = await EtcdClient.open((await startEtcd(t)).settings(), randomBytes(32));
    t.teardown(() => client.close());
    await claimPrefix(client);
    const store = await EtcdStore.open(client);
    await copyData(old, store);
    const started = performance.now();
    await t.rejects(migrate(crashingAt(store, 150)), /crash/);
    await t.rejects(migrate(store, lastRelease), /only reads formats up to 2/);
    await migrate(store);
    t.comment(`converted in ${Math.round(performance.now() - started)} ms`);
    t.equal(
      (await listJson<RevisionRecord>(store, keys.revisions)).filter(({ door }) => door === null).length,
      10_003,
    );
    t.equal((await listJson<Header>(store, keys.rollouts)).filter(({ services }) => services).length, 10_003);
    const nodes = await listJson<RolloutNode>(store, keys.rolloutNodes(3));
    t.equal(nodes.filter(({ failure }) => failure?.parts).length, 5000);
  },
);
