import { generateKeyPairSync } from 'node:crypto';
import { t } from 'tap';
import { keyRedactor } from './key-redactor.js';

const keys = ['a', 'b'].map((name) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return { name, value: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() };
});
const redactor = keyRedactor(keys);

t.test('removes each key in the forms that programs print', async (t) => {
  for (const { name, value } of keys) {
    const lines = value.trim().split('\n').slice(1, -1);
    const forms = [value, JSON.stringify(value), value.replaceAll('\n', '\n+'), lines.join('')];
    for (const form of [...forms, encodeURIComponent(value)]) {
      t.equal(redactor.text(form).split(`[secret ${name}]`).length - 1, lines.length);
    }
    t.equal(redactor.text(`key=${Buffer.from(value).toString('base64url')};`), `key=[secret ${name}];`);
  }
});

t.test('leaves other texts alone, and cuts what may begin a key', async (t) => {
  const other = `GET /${'a'.repeat(100)} -----BEGIN PRIVATE KEY-----`;
  t.strictSame([redactor.text(other), redactor.finds(other)], [other, false]);
  t.equal(redactor.whole(`key ${keys[0]?.value.slice(28, 80)}`), 4);
});
