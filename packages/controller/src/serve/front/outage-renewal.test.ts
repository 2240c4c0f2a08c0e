import { credentials } from '@grpc/grpc-js';
import {
  CertificateAuthority,
  controllerChannelOptions,
  createKeyAndCsr,
  fromServiceError,
  services,
} from '@shoal/common';
import t from 'tap';
import { Callers } from '../link/callers.js';
import { unary } from '../link/grpc-server.js';
import { authority, call, clientOf, clusterId, startFronts, type TestFront } from './front.test.support.js';

// TLS has its own clock, so these certificates must really have expired.

async function expired(issuer: CertificateAuthority): Promise<{ keyPem: string; certificatePem: string }> {
  const { keyPem, csrPem } = await createKeyAndCsr();
  const now = Date.now() - 2 * 86_400_000;
  return { keyPem, ...(await issuer.issueNode({ csrPem, clusterId, node: 'web', days: 1, now })) };
}

t.test('an expired certificate identifies a node of this cluster, and only for its renewal', async (t) => {
  const { a: leader, b: follower } = await startFronts(t);
  const caPem = authority.certificatePem;
  const callers = new Callers({
    clusterId,
    caPem,
    isRevoked: () => false,
    isNode: () => true,
    now: Date.now,
  });
  const Renew = unary(async (call) => ({ certificatePem: callers.node(call, { isRenewal: true }).name }));
  const Call = unary(async (call) => callers.node(call, { isRenewal: true }));
  leader.grpc.attach([
    { definition: services().Enrollment.service, handlers: { Renew } },
    { definition: services().Operations.service, handlers: { Call } },
  ]);
  const renew = async ({ addresses }: TestFront, issuer: CertificateAuthority): Promise<unknown> => {
    const { keyPem, certificatePem } = await expired(issuer);
    const channel = credentials.createSsl(
      Buffer.from(caPem),
      Buffer.from(keyPem),
      Buffer.from(certificatePem),
    );
    const client = new (services().Enrollment)(addresses.grpc, channel, controllerChannelOptions);
    t.teardown(() => client.close());
    return new Promise((resolve) => {
      client.Renew({}, (error, answer) =>
        resolve(error ? fromServiceError(error).code : answer?.certificatePem),
      );
    });
  };
  const other = await CertificateAuthority.create({ clusterName: 'other', now: Date.now() });
  for (const front of [leader, follower]) {
    t.equal(await renew(front, authority), 'web');
    t.equal(await renew(front, other), 'unauthenticated');
    t.match(await call(clientOf(t, front, await expired(authority)), 'node.list'), {
      reason: 'client-certificate-missing',
    });
  }
});
