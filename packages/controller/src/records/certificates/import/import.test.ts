import { X509Certificate } from 'node:crypto';
import { type CertificateFile, ShoalError } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { TestAuthority } from '../openssl.test.support.js';
import { checkImport, type Imported } from './check-import.js';
import { importFiles } from './import-files.js';
import { readFiles } from './read-files.js';

const dayMs = 86_400_000;
const skip = needs('openssl');
let ca: TestAuthority;
let shop: ReturnType<TestAuthority['issue']>;
let trusted: X509Certificate[];
if (!skip) {
  ca = new TestAuthority(t.testdir());
  shop = ca.issue('shop', {
    hosts: ['Shop.example', '*.shop.example', '10.0.0.1', '2001:db8::1'],
    more: '-addext authorityInfoAccess=caIssuers;URI:http://ca.example/intermediate.der',
  });
  ca.issue('rsa', { key: '-newkey rsa:2048' });
  trusted = [new X509Certificate(ca.text('root.pem'))];
}

interface Options {
  readonly password?: string;
  readonly afterDays?: number;
  readonly roots?: readonly X509Certificate[];
}

function read(files: string | readonly CertificateFile[], options: Options = {}): Imported {
  const { password, afterDays = 0, roots = trusted } = options;
  const contents = readFiles(typeof files === 'string' ? ca.files(files) : files, password);
  return checkImport(contents, roots, Date.now() + afterDays * dayMs);
}

/** Reason, message and hint. */
function refusal(...args: Parameters<typeof read>): string {
  try {
    read(...args);
    return 'accepted';
  } catch (thrown) {
    const error = ShoalError.from(thrown);
    return `${error.reason}: ${error.message}\n${error.hint}`;
  }
}

function fileOf(content: string | Buffer): CertificateFile[] {
  return [{ name: 'given', content: Buffer.from(content).toString('base64') }];
}

function expected(name: string): Partial<Imported> {
  return { chain: ca.text(`${name}.pem`) + ca.text('intermediate.pem'), key: ca.text(`${name}.key`) };
}

function served({ chain, key }: Imported): Partial<Imported> {
  return { chain, key };
}

t.test(
  'files in any order, with duplicates, a root and others, give the chain without the root',
  { skip },
  async (t) => {
    ca.openssl('req -new -key shop.key -subj /CN=shop -out shop.csr');
    t.strictSame(
      read('root.pem shop.csr intermediate.pem rsa.pem shop.key shop.pem shop.pem', { roots: [] }),
      {
        ...expected('shop'),
        hosts: ['shop.example', '*.shop.example', '10.0.0.1', '2001:db8::1'],
      },
    );
  },
);

t.test('PEM is read as editors, mail and other programs leave it', { skip }, async (t) => {
  const pem = ['shop.key', 'intermediate.pem', 'shop.pem'].map((file) => ca.text(file)).join('');
  const forms = {
    'text around': pem.replaceAll('-----BEGIN', 'Bag Attributes\n    localKeyID: 01\n-----BEGIN'),
    'Latin-1 around': Buffer.from(`Zürich\n${pem}`, 'latin1'),
    'BOM and CRLF': `\ufeff${pem.replaceAll('\n', '\r\n')}`,
    'UTF-16': Buffer.from(`\ufeff${pem}`, 'utf16le'),
    indented: pem.replaceAll('\n', '\n    '),
    'one line': pem.replaceAll('\n', ' '),
    JSON: JSON.stringify({ pem }),
    base64: btoa(pem),
  };
  for (const [form, content] of Object.entries(forms)) {
    t.strictSame(served(read(fileOf(content))), expected('shop'), form);
  }
});

t.test('DER, PKCS#7 and encrypted keys are read', { skip }, async (t) => {
  ca.openssl('crl2pkcs7 -nocrl -certfile intermediate.pem -certfile shop.pem -certfile rsa.pem -out all.p7b');
  ca.openssl('pkcs7 -in all.p7b -outform DER -out all.p7c');
  ca.openssl('x509 -in shop.pem -outform DER -out shop.der');
  t.strictSame(served(read('shop.der intermediate.pem shop.key')), expected('shop'));
  t.strictSame(served(read('all.p7b shop.key')), expected('shop'));
  for (const [name, command] of [
    ['shop', 'ec -outform DER'],
    ['rsa', 'rsa -traditional -outform DER'],
    ['rsa', 'rsa -traditional'],
    ['shop', 'pkcs8 -topk8 -nocrypt -outform DER'],
    ['shop', 'pkcs8 -topk8 -passout pass:hunter2 -outform DER'],
    ['shop', 'pkcs8 -topk8 -passout pass:hunter2'],
    ['rsa', 'rsa -traditional -des3 -passout pass:hunter2'],
  ] as const) {
    ca.openssl(`${command} -in ${name}.key -out converted`);
    t.strictSame(served(read('converted all.p7c', { password: 'hunter2' })), expected(name), command);
    if (!command.includes('hunter2')) continue;
    t.match(refusal('converted all.p7c'), 'certificate-password-needed: converted is encrypted');
    t.match(refusal('converted all.p7c', { password: 'x' }), 'The password for converted is wrong');
  }
});

t.test('PKCS#12 is read with modern and legacy encryption', { skip }, async (t) => {
  for (const [name, flags, password] of [
    ['shop', '', 'hunter2'],
    ['rsa', '', 'pässwört€'],
    ['shop', '-legacy', 'pässwört€'],
    ['rsa', '-legacy', 'hunter2'],
    ['rsa', '-legacy -descert', ''],
    ['shop', '', ''],
  ] as const) {
    const files = `-in ${name}.pem -inkey ${name}.key -certfile intermediate.pem -out shop.p12`;
    ca.openssl(`pkcs12 -export ${flags} ${files} -passout pass:${password}`);
    t.strictSame(served(read('shop.p12', password === '' ? {} : { password })), expected(name), flags);
    if (password === '') continue;
    t.match(refusal('shop.p12'), 'certificate-password-needed: shop.p12 is encrypted');
    t.match(refusal('shop.p12', { password: 'wröng' }), 'The password for shop.p12 is wrong');
  }
});

t.test('an RSA-PSS signature survives PKCS#12', { skip }, async (t) => {
  ca.issue('pss', { by: null, key: '-key rsa.key', more: '-sigopt rsa_padding_mode:pss' });
  ca.openssl('pkcs12 -export -in pss.pem -inkey rsa.key -out pss.p12 -passout pass:');
  t.equal(read('pss.p12').chain, ca.text('pss.pem'));
});

t.test('a self-signed certificate is accepted, also as `openssl req -x509` marks it', { skip }, async (t) => {
  ca.issue('own', { by: null, isCa: true, hosts: ['own.example'] });
  t.equal(read('own.pem own.key').chain, ca.text('own.pem'));
});

t.test('of several chains, one that is valid is served, with its cross-signed root', { skip }, async (t) => {
  ca.issue('older', { by: null, isCa: true });
  ca.issue('cross', { by: 'older', isCa: true, key: '-key root.key', subject: 'root', days: 2 });
  const files = 'cross.pem older.pem shop.pem shop.key intermediate.pem';
  t.equal(read(files).chain, expected('shop').chain + ca.text('cross.pem'));
  t.equal(read(files, { afterDays: 3 }).chain, expected('shop').chain);
  t.match(refusal(files, { afterDays: 3, roots: [] }), 'The CA certificate "CN=root" expired 24 h ago');
});

t.test('an expired certificate is refused', { skip }, async (t) => {
  t.match(
    refusal(shop, { afterDays: 93 }),
    /^certificate-validity-ended: The certificate "CN=shop" in shop.pem expired 3 d ago, at .* UTC\nGet a new one/,
  );
});

t.test('with a clock that is one day behind, the refusal shows the clock', { skip }, async (t) => {
  t.match(
    refusal(shop, { afterDays: -1 }),
    /^certificate-validity-ahead: .* isn't valid for another 23 h, until .*\nThe controller's clock shows .* UTC/,
  );
});

t.test(
  'a certificate with 4,096 names is refused, and so is one with few long names',
  { skip },
  async (t) => {
    const withNames = (count: number, domain: string): CertificateFile[] =>
      ca.issue('many', { hosts: Array.from({ length: count }, (_, index) => `h${index}.${domain}`) });
    t.match(
      refusal(withNames(4096, 'example')),
      /^certificate-too-large: .* has 4096 names, too many for TLS clients and HAProxy. The limit is 1000\nSplit/,
    );
    t.match(refusal(withNames(400, `${'a'.repeat(50)}.example`)), /has \d+ bytes .* less than 30000/);
    t.equal(read(withNames(1000, 'example')).hosts.length, 1000);
  },
);

t.test('an incomplete chain is refused with the issuer that is missing', { skip }, async (t) => {
  t.match(
    refusal('shop.pem shop.key root.pem'),
    'certificate-chain-incomplete: The chain is incomplete: the certificate of "CN=intermediate", which issued "CN=shop", is missing\nDownload it from http://ca.example/intermediate.der',
  );
  t.match(
    refusal('shop.pem shop.key intermediate.pem', { roots: [] }),
    /of "CN=root", which issued "CN=intermediate", is missing\n.*For a private CA, also add its root/,
  );
  ca.issue('namesake', { by: 'root', isCa: true, subject: 'intermediate' });
  t.match(refusal('shop.pem shop.key namesake.pem'), "but isn't the CA that signed it");
});

t.test('a key that is missing or belongs to another certificate is refused', { skip }, async (t) => {
  t.match(
    refusal('intermediate.pem shop.pem rsa.key'),
    `certificate-key-mismatch: The key in rsa.key doesn't match the certificate "CN=shop" in shop.pem\nUse the key`,
  );
  t.match(refusal('intermediate.pem shop.pem'), 'certificate-key-missing: The files contain no private key');
  t.match(refusal('shop.key'), 'certificate-not-in-files: The files contain no certificate');
  t.match(refusal('shop.pem shop.key rsa.pem rsa.key'), 'certificate-ambiguous: The files contain 2');
});

t.test('weak keys and signatures are refused', { skip }, async (t) => {
  t.match(refusal(ca.issue('weak', { key: '-newkey rsa:1024' })), /^certificate-too-weak: .* RSA 1024\nHave/);
  const curve = '-newkey ec -pkeyopt ec_paramgen_curve:secp256k1';
  t.match(refusal(ca.issue('weak', { key: curve })), /^certificate-too-weak: .* ECDSA secp256k1/);
  t.match(refusal(ca.issue('weak', { more: '-sha1' })), /^certificate-too-weak: .* refuse: \S*SHA1/i);
  const explicit = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit';
  t.match(refusal(ca.issue('weak', { key: explicit })), /^certificate-too-weak: .* explicit parameters/);
});

t.test('a right password is never called wrong', { skip }, async (t) => {
  const password = 'Grüße€1';
  ca.openssl(
    `pkcs12 -export -in shop.pem -inkey shop.key -certfile intermediate.pem -certpbe PBE-SHA1-3DES -passout pass:${password} -out mixed.pfx`,
  );
  t.equal(read('mixed.pfx', { password }).key, ca.text('shop.key'));
  t.match(refusal('mixed.pfx', { password: 'Grüße€2' }), /^certificate-password-wrong/);
  for (const command of ['pkcs8 -topk8 -v1 PBE-MD5-DES', 'ec -des']) {
    ca.openssl(`${command} -provider legacy -provider default -in shop.key -passout pass:old -out old.key`);
    t.match(refusal('shop.pem old.key', { password: 'old' }), /outdated cipher.*\nConvert it/, command);
  }
});

t.test("the README in certbot's folder is skipped", { skip }, async (t) => {
  const readme = { name: 'live/shop/README', content: btoa('This directory has keys.\n') };
  t.same(read([readme, ...shop]), read(shop));
});

t.test("certificates that aren't a server's are refused", { skip }, async (t) => {
  t.match(refusal('root.pem root.key'), `"CN=root" in root.pem is a CA's certificate, not a server's`);
  t.match(refusal('intermediate.pem intermediate.key'), 'certificate-not-for-servers');
  t.match(refusal(ca.issue('nameless', { hosts: [] })), 'has no host names (subjectAltName)');
  const client = ca.issue('client', { more: '-addext extendedKeyUsage=clientAuth' });
  t.match(refusal(client), "isn't meant for TLS servers");
});

t.test('damaged files are refused by name and line, without their content', { skip }, async (t) => {
  const key = ca.text('shop.key');
  for (const [content, message] of [
    ['', 'given is empty'],
    ['<html>Not found</html>', 'given contains no certificate or key'],
    [`\n\n${key.slice(0, 100)}`, 'given, line 3, begins a PRIVATE KEY that has no END line'],
    [key.replace(/\n.{8}/, '\n...'), "given, line 1, begins a PRIVATE KEY that isn't valid base64"],
    [key.replace(/\n.*\n-----END/, '\n-----END'), 'given is damaged or incomplete'],
    [Buffer.from('feedfeed00000002', 'hex'), 'given is a Java key store\nConvert it'],
  ] as const) {
    t.match(refusal(fileOf(content)), `certificate-file-invalid: ${message}`);
    t.notMatch(refusal(fileOf(content)), key.slice(40, 60));
  }
});

t.test('the process that reads the files is limited in size and time', { skip }, async (t) => {
  const now = Date.now();
  t.strictSame(served(await importFiles({ files: shop, now })), expected('shop'));
  await t.rejects(importFiles({ files: shop.slice(0, 3), now }), { message: /chain is incomplete/ });
  await t.rejects(importFiles({ files: fileOf(Buffer.alloc(1024 * 1024 + 1)), now }), {
    message: 'The files have 1048577 bytes together. The limit is 1048576',
  });
  ca.openssl('pkcs8 -topk8 -in shop.key -passout pass:hunter2 -iter 65536 -outform DER -out slow.key');
  const key = atob(ca.files('slow.key')[0]?.content ?? '');
  // Raises the iterations to 8 million.
  const slow = Buffer.from(key.replace('\x02\x03\x01\x00\x00', '\x02\x03\x7f\xff\xff'), 'binary');
  await t.rejects(importFiles({ files: fileOf(slow), password: 'hunter2', now }, 1000), {
    message: 'Reading the files took more than 1 s',
  });
});
