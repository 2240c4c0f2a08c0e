import { createPublicKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import t from 'tap';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { createKeyAndCsr } from '../../wire/identity/certificate-request.js';
import { atRest, forNode } from './context.js';
import { openText, sealText } from './seal.js';
import { openWithKey, sealForKey } from './seal-for-node.js';

const refused = { code: 'permission_denied', message: "the value can't be decrypted" };

t.test('a sealed text opens with its key, for what it was sealed for, unaltered', async (t) => {
  const key = randomBytes(32);
  const context = atRest('controller', 'a', '1');
  const sealed = sealText('grüße', key, context);
  t.notOk(sealed.includes('gr'), 'ciphertext');
  t.not(
    sealText('grüße', key, context).toString('hex'),
    sealed.toString('hex'),
    'a nonce of its own each time',
  );
  t.equal(openText(sealed, key, context, 'the value'), 'grüße');
  t.throws(() => openText(sealed, randomBytes(32), context, 'the value'), refused, 'another key');
  for (const other of [
    atRest('controller', 'a', '2'),
    atRest('controller', 'b', '1'),
    atRest('agent', 'a', '1'),
  ]) {
    t.throws(() => openText(sealed, key, other, 'the value'), refused, other.join());
  }
  for (let at = 0; at < sealed.length; at += 1) {
    const altered = Buffer.from(sealed);
    altered[at] = (altered[at] ?? 0) ^ 1;
    if (refusal(() => openText(altered, key, context, 'the value')) !== 'permission_denied')
      t.fail(`byte ${at}`);
    const cut = sealed.subarray(0, at);
    if (refusal(() => openText(cut, key, context, 'the value')) !== 'permission_denied')
      t.fail(`cut at ${at}`);
  }
});

t.test('what is sealed for a node opens with the key of its certificate alone', async (t) => {
  const { keyPem } = await createKeyAndCsr();
  const publicKey = createPublicKey(keyPem);
  const context = forNode('c', 'n1', 'a', '1');
  const sealed = sealForKey('hunter2', publicKey, context);
  t.equal(openWithKey(sealed, keyPem, context, 'the value'), 'hunter2');
  t.not(sealForKey('hunter2', publicKey, context).toString('hex'), sealed.toString('hex'));
  const other = (await createKeyAndCsr()).keyPem;
  t.throws(() => openWithKey(sealed, other, context, 'the value'), refused, "another node's key");
  for (const wrong of [
    forNode('d', 'n1', 'a', '1'),
    forNode('c', 'n2', 'a', '1'),
    forNode('c', 'n1', 'a', '2'),
  ]) {
    t.throws(() => openWithKey(sealed, keyPem, wrong, 'the value'), refused, wrong.join());
  }
  for (let at = 0; at < sealed.length; at += 1) {
    const altered = Buffer.from(sealed);
    altered[at] = (altered[at] ?? 0) ^ 1;
    if (refusal(() => openWithKey(altered, keyPem, context, 'the value')) !== 'permission_denied')
      t.fail(`byte ${at}`);
  }
  const foreign = generateKeyPairSync('ec', { namedCurve: 'P-384' }).publicKey;
  t.throws(() => sealForKey('hunter2', foreign, context), 'a key of another curve seals nothing');
});

function refusal(act: () => unknown): string {
  try {
    act();
    return 'none';
  } catch (thrown) {
    return ShoalError.from(thrown).code;
  }
}
