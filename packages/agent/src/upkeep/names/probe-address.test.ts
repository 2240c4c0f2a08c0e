import { once } from 'node:events';
import { createServer } from 'node:net';
import { ownNetwork } from '@shoal/common/testing/own-network';
import t from 'tap';
import { probeAddress } from './probe-address.js';

t.test('a service that only listens on the present address must be drained first', async (t) => {
  const network = await ownNetwork('127.117');
  const server = createServer((socket) => socket.destroy()).listen(18_117, `${network}.1`);
  t.teardown(() => void server.close());
  await once(server, 'listening');
  const member = {
    name: 'a',
    address: `${network}.1:18118`,
    state: 'alive',
    incarnation: 1,
    since: 1,
  } as const;
  const probe = (tags: Record<string, string>) =>
    probeAddress({ node: 'a', address: `${network}.2:18118`, always: false }, [{ ...member, tags }], {
      web: [18_117],
    });
  t.equal(await probe({ svc: 'web:h' }), `can't reach service web at ${network}.2:18117 (ECONNREFUSED)`);
  t.equal(await probe({ svc: 'web:h', drain: '*' }), '');
  t.equal(await probe({ svc: 'db:h' }), '');
});
