import { once } from 'node:events';
import { request } from 'node:https';
import { credentials } from '@grpc/grpc-js';
import { controllerChannelOptions, createKeyAndCsr, services } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { startControllers } from '../controllers.test.support.js';
import { enroll } from './link/fake-agent.test.support.js';

t.setTimeout(300_000);

t.test(
  'nodes enroll and renew through a follower, and its TLS makes cookies secure',
  { skip: needs('etcd') },
  async (t) => {
    const controllers = await startControllers(t, { count: 1 });
    const leader = await controllers.leader();
    // A missing certificate turns TLS on, with one from the cluster's CA.
    const missing = `${t.testdirName}/missing`;
    const http = { listen: '127.20.0.1:0', certificateFile: missing, keyFile: missing };
    const { addresses } = await controllers.start(1, { config: { http } });

    const { token } = await leader.parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
    const { caPem, keyPem, certificatePem } = await enroll(addresses.grpc, token, 'n1');
    const channel = credentials.createSsl(
      Buffer.from(caPem),
      Buffer.from(keyPem),
      Buffer.from(certificatePem),
    );
    const client = new (services().Enrollment)(addresses.grpc, channel, controllerChannelOptions);
    t.teardown(() => client.close());
    const { csrPem } = await createKeyAndCsr();
    const renewed = await new Promise((resolve) =>
      client.Renew({ csrPem }, (error, answer) => resolve(error ?? answer)),
    );
    t.match(renewed, { certificatePem: 'BEGIN CERTIFICATE' });

    const headers = { 'x-shoal-csrf': '1', 'content-type': 'application/json' };
    const sent = request(`https://${addresses.http}/api/v1/first-run`, {
      method: 'POST',
      headers,
      ca: caPem,
    });
    const link = new URL(leader.firstRunUrl ?? '');
    sent.end(
      JSON.stringify({
        token: link.searchParams.get('token'),
        name: 'ann',
        password: 'seven herrings in a row',
      }),
    );
    const [response] = await once(sent, 'response');
    t.equal(link.protocol, 'http:', 'the leader itself has no TLS');
    t.match(response.resume().headers['set-cookie'], ['; Secure']);
  },
);
