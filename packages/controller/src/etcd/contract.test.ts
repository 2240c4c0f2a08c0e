import t from 'tap';
import { storeContract } from '../store/contract.js';
import { startEtcd } from './etcd.test.support.js';
import { EtcdStore } from './etcd-store.js';

t.test("with etcd's default limits, as the leader", async (t) => {
  const etcd = await startEtcd(t);
  storeContract(t, 'etcd', async () => {
    const client = await etcd.client();
    const lease = await client.grant(600);
    const { revision } = await client.txn({
      writes: [{ type: 'put', key: 'leader', value: Buffer.of(), lease }],
    });
    await client.keepAlive(lease);
    return EtcdStore.open(client, { fence: { key: 'leader', createRevision: revision } });
  });
});
