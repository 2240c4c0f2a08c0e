import 'reflect-metadata';
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import type { WebAuthnData } from '@shoal/common';
import { isoCBOR } from '@simplewebauthn/server/helpers';
import t from 'tap';
import { createWorld, password, refused } from './factors.test.support.js';
import { passkeyOrigin } from './passkeys.js';

const wrong = refused('second-factor-wrong');
const sha256 = (data: string) => createHash('sha256').update(data).digest();
const text = (data: Uint8Array | string) => Buffer.from(data).toString('base64url');
const cbor = (...entries: [string | number, Parameters<typeof isoCBOR.encode>[0]][]) =>
  isoCBOR.encode(new Map(entries));

/** A passkey in software. Like synchronized passkeys, it has no counter that would reveal a replay. */
function createDevice(id = randomBytes(16)) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const point = publicKey.export({ type: 'spki', format: 'der' }).subarray(-64);
  const key = cbor([1, 2], [3, -7], [-1, 1], [-2, point.subarray(0, 32)], [-3, point.subarray(32)]);
  const head = (flags: number) => Buffer.concat([sha256('shoal.example'), Buffer.of(flags, 0, 0, 0, 0)]);
  const proof = (response: object) => ({
    passkey: { id: text(id), rawId: text(id), type: 'public-key', response },
  });
  const clientData = (type: string, options: WebAuthnData | null, origin = 'https://shoal.example') =>
    JSON.stringify({ type, challenge: options?.['challenge'], origin });
  return {
    id,
    create(options: WebAuthnData | null, format = 'none') {
      const data = Buffer.concat([head(0x41), Buffer.alloc(16), Buffer.of(0, id.length), id, key]);
      return proof({
        clientDataJSON: text(clientData('webauthn.create', options)),
        attestationObject: text(cbor(['fmt', format], ['attStmt', new Map()], ['authData', data])),
      });
    },
    get(options: WebAuthnData | null, origin?: string) {
      const client = clientData('webauthn.get', options, origin);
      const signature = text(sign('sha256', Buffer.concat([head(1), sha256(client)]), privateKey));
      return proof({ clientDataJSON: text(client), authenticatorData: text(head(1)), signature });
    },
  };
}

t.test('a passkey answers a challenge once, in time, on the right site', async (t) => {
  const { account, actor, pass, clock, parts } = await createWorld();
  const device = createDevice();
  const { passkey } = await account.add({ password, kind: 'passkey' }, actor);
  await t.rejects(account.confirm(device.create({ challenge: 'other' }), actor), wrong);
  await t.rejects(account.confirm({}, actor), wrong);
  await t.rejects(account.confirm(device.create(passkey, 'apple'), actor), {
    name: 'ShoalError',
    cause: { message: 'unexpected attestation' },
  });
  t.equal((await account.confirm(device.create(passkey), actor)).length, 10);

  const challenge = async () => (await account.challenge(actor)).passkey;
  const [first, second] = [await challenge(), await challenge()];
  t.match(await pass(device.get(first)), { factor: 'passkey' });
  await t.rejects(pass(device.get(first)), wrong, 'twice');
  await t.rejects(pass(device.get({ challenge: 'other' })), wrong, 'another challenge');
  await t.rejects(pass(device.get(second, 'https://other.example')), wrong, 'another site');
  await t.rejects(pass(createDevice().get(second)), wrong, 'another passkey');
  await t.rejects(pass(createDevice(device.id).get(second)), wrong, 'another private key');
  await t.rejects(pass({ passkey: { ...device.get(second).passkey, response: null } }), wrong, 'incomplete');
  clock.now += 300_000;
  await t.rejects(pass(device.get(second)), wrong, 'too late');

  parts.consoleAddress = { url: 'https://renamed.example' };
  t.equal(await challenge(), null, "it isn't offered under another host name");
  await t.rejects(pass({}), refused('second-factor-needed'));
});

t.test('a user has at most ten passkeys', async (t) => {
  const { account, actor } = await createWorld();
  const add = () => account.add({ password, kind: 'passkey' }, actor);
  for (let i = 0; i < 10; i += 1) await account.confirm(createDevice().create((await add()).passkey), actor);
  await t.rejects(add(), refused('passkeys-too-many'));
});

t.test('passkeys need HTTPS and a host name', async (t) => {
  const { account, actor, parts } = await createWorld();
  for (const url of ['https://192.0.2.1:9897', 'https://[::1]:9897', 'http://shoal.example']) {
    parts.consoleAddress = { url };
    await t.rejects(
      account.add({ password, kind: 'passkey' }, actor),
      { name: 'ShoalError', hint: /http\.publicUrl/ },
      url,
    );
  }
  t.equal(passkeyOrigin('http://localhost:9897'), 'http://localhost:9897');
});
