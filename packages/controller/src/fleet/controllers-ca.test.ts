import { fetchCaByFingerprint, parseAddress, splitPem } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startControllers } from '../controllers.test.support.js';

t.setTimeout(180_000);

t.test('all controllers present the last renewal of the CA', { skip: needs('etcd') }, async (t) => {
  const controllers = await startControllers(t, { count: 2 });
  await (await controllers.leader()).parts.authorities.renew();
  const { parts } = await controllers.changeLeader();
  await parts.authorities.renew();
  const { certificatePem, fingerprint } = parts.cluster.authority;
  t.equal(splitPem(certificatePem).length, 2);
  for (const { addresses } of controllers.all) {
    const server = { ...parseAddress(addresses.grpc), fingerprint, timeoutMs: 10_000 };
    await until('the renewal', async () => (await fetchCaByFingerprint(server)) === certificatePem, 60_000);
  }
});
