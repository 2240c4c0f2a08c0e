import { setImmediate as nextTurn } from 'node:timers/promises';
import { createLogger, createSigningKey, signStatement } from '@shoal/common';
import t from 'tap';
import type { KnownController } from '../../trust/enroll/stored-identity.js';
import { ControllerAddresses } from './controller-addresses.js';

const key = createSigningKey();
const claimOf = (term: number, addresses: string[], { kind = 'controller-claim', by = key } = {}) =>
  signStatement({ kind, term, issuedAt: 1, holder: `h${term}`, host: 'ctl', addresses }, by.privateKeyPem);
const first = claimOf(1, ['old']);
const second = claimOf(2, ['old', 'dead', 'new']);

/** A node whose peers know the second claim. Controllers listen everywhere except at `dead`. */
function node(controller?: KnownController, configured = 'old') {
  const saved: KnownController[] = [];
  const addresses = new ControllerAddresses({
    configured,
    identity: { clusterId: 'c', manifestPublicKeyPem: key.publicKeyPem, ...(controller && { controller }) },
    logger: createLogger({ name: 'test', level: 'silent' }),
    save: async (known) => void saved.push(known),
    listens: async (address) => address !== 'dead',
    askPeers: () => [Promise.resolve(undefined), Promise.resolve({ clusterId: 'c', claim: second })],
    moved: () => undefined,
  });
  const next = () => addresses.choose().then(() => addresses.address);
  return { addresses, saved, next };
}

t.test('a node learns of a move from its peers, passes the former controller, and remembers', async (t) => {
  const { addresses, saved, next } = node();
  addresses.search({ code: 'unavailable' });
  await nextTurn();
  t.equal(await next(), 'old');
  t.match(addresses.check(first), { reason: 'controller-replaced' });
  t.match(addresses.check(undefined), { reason: 'controller-replaced' }, 'also one of an older version');
  t.equal(await next(), 'new');
  addresses.search({ code: 'unauthenticated' });
  t.equal(await next(), 'new', 'it stays there to enroll again');
  t.equal(addresses.check(second), undefined);
  addresses.confirm();

  const restarted = node(saved.at(-1));
  t.equal(await restarted.next(), 'new');
  t.equal(restarted.addresses.check(undefined), undefined, 'the present one may be downgraded');
  t.equal(await node(saved.at(-1), 'edited').next(), 'edited', 'a changed agent.yaml comes first');
});

t.test("only a newer claim with the cluster's signature redirects a node", async (t) => {
  const { addresses } = node({ claim: second, address: 'new', configured: 'old' });
  const third = claimOf(3, ['other']);
  const bad = {
    older: first,
    'another key': claimOf(3, ['other'], { by: createSigningKey() }),
    'another kind of document': claimOf(3, ['other'], { kind: 'lease' }),
    altered: `${third.split('.')[0]}.${second.split('.')[1]}`,
    padded: `${second}==`,
    'cut short': third.slice(0, -9),
    empty: '',
  };
  for (const [name, claim] of Object.entries(bad))
    t.equal(addresses.answer({ clusterId: 'c', claim })?.claim, second, name);
  t.equal(addresses.answer({ clusterId: 'other', claim: third }), undefined);
  t.equal(addresses.answer({ clusterId: 'c', claim: third })?.claim, third);
});
