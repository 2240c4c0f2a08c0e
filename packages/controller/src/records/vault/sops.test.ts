import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { deriveAgeKey } from './age-key.js';
import { openSopsFile } from './sops.js';
import { encrypt, firstValues, mixedYaml, partialJson, recipient, sealingKey } from './sops.test.support.js';

const ageKey = await deriveAgeKey(sealingKey);
const otherKey = await deriveAgeKey(Buffer.alloc(32, 8));

async function valuesIn(text: string, key = ageKey): Promise<Record<string, string>> {
  const entries = await openSopsFile({ file: 'a.sops.yaml', text }, key);
  return Object.fromEntries(
    entries.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]])),
  );
}

const lineOf = (text: string, start: string): string =>
  `${text.split('\n').find((line) => line.startsWith(start))}\n`;

t.test('the same secrets.key gives the same recipient in every version', async (t) => {
  t.equal(ageKey.recipient, recipient);
});

t.test('files from sops are decrypted, also with Windows line ends', async (t) => {
  const values = {
    page: 'first value',
    10: 'ten-ten',
    'db.password': 'pä$$\nword',
    pin: '123456',
    hosts: 'one',
  };
  t.strictSame(await valuesIn(mixedYaml), values);
  t.strictSame(await valuesIn(`\uFEFF${mixedYaml.replaceAll('\n', '\r\n')}`), values);
  t.strictSame(await valuesIn(partialJson), { page: '<json> value', flag: 'true' });
});

t.test('an altered file is refused, with its name', async (t) => {
  const [page, pin] = [lineOf(mixedYaml, 'page'), lineOf(mixedYaml, 'pin')];
  const altered: Record<string, readonly [from: string | RegExp, to: string, line: number]> = {
    'a value': [/(?<=page: ENC\[AES256_GCM,data:)..../, 'AAAA', 2],
    'a shortened tag': [/(?<=page: .*tag:.{16})[^,]*/, '', 2],
    'a key': ['page:', 'other:', 2],
    'a value from another file': [page, lineOf(firstValues, 'page'), 2],
    'a plain value': [page, 'page: first value\n', 2],
    'the order': [mixedYaml, pin + mixedYaml.replace(pin, ''), 1],
    'a removed entry': [pin, '', 1],
    'an entry that became a comment': ['type:int', 'type:comment', 1],
    'an added entry': [pin, `${pin}more: text\n`, 7],
    'an added entry that may be plain': [pin, `${pin}more_unencrypted: text\n`, 1],
    'a value that is plain': ['1.5\n', '2.5\n', 1],
    'the time': ['lastmodified: "20', 'lastmodified: "19', 1],
    'a removed MAC': [lineOf(mixedYaml, '    mac'), '', 1],
    'a narrower MAC': ['    version', '    mac_only_encrypted: true\n    version', 1],
    'the data key': [/-----END/g, 'AAAA\n            -----END', 1],
  };
  for (const [what, [from, to, line]] of Object.entries(altered)) {
    const message = new RegExp(`^a\\.sops\\.yaml:${line}:\\d+: the file was altered`);
    await t.rejects(
      valuesIn(mixedYaml.replace(from, () => to)),
      { reason: 'secret-file-altered', message },
      what,
    );
  }
});

t.test('a plain value that the MAC leaves out is never a secret', async (t) => {
  t.strictSame(await valuesIn(partialJson.replace('"owner"', '"password"')), {
    page: '<json> value',
    flag: 'true',
  });
});

t.test('other files are refused with the cause, and without their values', async (t) => {
  await t.rejects(valuesIn(mixedYaml, otherKey), {
    message: /isn't encrypted for this cluster/,
    hint: otherKey.recipient,
  });
  for (const [text, message] of [
    ['page: hunter2\n', /"sops" is missing$/],
    ['page=hunter2\n', /"sops" is missing$/],
    ['page: "hunter2\n', /:2:1: expected one YAML or JSON document \(missing char\)$/],
    ['page: *hunter2\n', /found an alias$/],
    [`${mixedYaml}---\n${mixedYaml}`, /multiple docs/],
    [`list: [${'1,'.repeat(2001)}]`, /at most 1048576 bytes and 2000 values/],
  ] as const)
    await t.rejects(valuesIn(text), { message });
});

t.test('what the real sops writes is read, with each of its options', { skip: needs('sops') }, async (t) => {
  const plain =
    '[1e21, 0.0000001, -0.5, 3.0, 7, false, null, "", "yes", "0x10", "a\\tb", {"2": "x", "1": "y"}]';
  const json = `{"plain": ${plain}, "key_secret": "süß \\"value\\"", "empty": ""}`;
  const yaml = `base: &a { big: 9007199254740993, day: 2024-01-02, octal: 0o17 }\nplain: [${plain}, *a, { <<: *a }]\n# hide\nkey_secret: süß "value"\n`;
  for (const rule of [
    {},
    { mac_only_encrypted: true, unencrypted_suffix: 'plain' },
    { unencrypted_suffix: 'plain' },
    { encrypted_suffix: '_secret' },
    { encrypted_regex: '^key' },
    { unencrypted_regex: '^(plain|base)$' },
    { encrypted_comment_regex: 'hide' },
    { key_groups: [{ age: [otherKey.recipient, recipient] }] },
  ]) {
    for (const [file, text] of Object.entries({
      'a.yaml': yaml,
      ...('encrypted_comment_regex' in rule ? {} : { 'a.json': json }),
    })) {
      const values = await valuesIn(encrypt(t, file, text, { age: recipient, ...rule }));
      t.equal(values['key_secret'], 'süß "value"', `${file} ${JSON.stringify(rule)}`);
    }
  }
  const split = encrypt(t, 'a.yaml', yaml, {
    key_groups: [{ age: [recipient] }, { age: [otherKey.recipient] }],
  });
  await t.rejects(valuesIn(split), { reason: 'secret-file-foreign', message: /several key groups/ });
});
