import { createLogger, exchangeClaims } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { Membership } from './membership.js';

t.test('claims arrive before a node joins the gossip, in it, and after it has left', async (t) => {
  const listen = `${await ownNetwork('127.83')}.1:9896`;
  const lease = { state: 'active', leftMs: 1 } as const;
  const membership = new Membership({
    node: 'a',
    dataDir: t.testdir(),
    listen,
    logger: createLogger({ name: 'test', level: 'silent' }),
    facts: () => ({
      clusterId: 'c',
      site: 's',
      version: '1',
      tier: 'free',
      lease,
      revision: 0,
      services: [],
    }),
    changed: () => undefined,
    controllerSeen: () => undefined,
  });
  const ask = () => exchangeClaims(listen, { clusterId: 'c' }, listen);
  const answer = { clusterId: 'c', claim: 'mine' };
  membership.claims.answerWith(async () => answer);
  t.match(await until('an answer', ask), answer);
  await membership.start([], [Buffer.alloc(32)]);
  t.match(await until('an answer', ask), answer);
  await membership.leave();
  t.match(await until('an answer', ask), answer);
  membership.claims.answerWith(undefined);
  t.equal(await ask(), undefined);
});
