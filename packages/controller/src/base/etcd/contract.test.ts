import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { storeContract } from '../store/contract.test.support.js';
import { startEtcd, takeFence } from './etcd.test.support.js';
import { EtcdStore } from './etcd-store.js';

t.test("with etcd's default limits, as the leader", { skip: needs('etcd') }, async (t) => {
  const etcd = await startEtcd(t);
  storeContract(t, 'etcd', async () => {
    const client = await etcd.client();
    return EtcdStore.open(client, { fence: await takeFence(client) });
  });
});
