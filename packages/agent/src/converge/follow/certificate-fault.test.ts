import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { t } from 'tap';
import { pemFault, pemFaultsIn } from './certificate-fault.js';

const pem = 'subject=CN = lb\n-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n';

t.test('why a file is no PEM file is told, with what to do', (t) => {
  const fault = (text: string, encoding: BufferEncoding = 'utf8') =>
    pemFault(Buffer.from(text, encoding), '/a.pem');
  t.equal(fault(pem), undefined);
  t.equal(fault(pem.replaceAll('\n', '\r\n')), undefined);
  t.equal(fault(`\ufeff${pem}`), undefined);
  t.equal(fault(''), '/a.pem is empty');
  t.equal(fault(`\ufeff${pem}`, 'utf16le'), '/a.pem is encoded as UTF-16. Save it as UTF-8');
  t.match(fault(pem.replaceAll('\n', '\r')), /has CR line endings/);
  t.equal(fault('shop.example'), `/a.pem isn't a PEM file: it has no "-----BEGIN"`);
  t.match(fault('30820003020101', 'hex'), /must be in the format PEM/);
  t.end();
});

t.test('only the files that a program named are looked at', async (t) => {
  const directory = t.testdir();
  const folder = join(directory, 'certificates');
  mkdirSync(folder);
  const [good, bad, other] = ['good.pem', 'bad.pem', 'other.pem'].map((name) => join(folder, name));
  writeFileSync(good ?? '', pem);
  for (const path of [bad, other]) writeFileSync(path ?? '', '');
  const follows = {
    files: [join(directory, 'none')],
    certificates: [folder],
    hosts: [],
    notify: 'reload',
  } as const;
  const complaint = `cannot load certificate "${good}"\ncannot load certificate "${bad}"`;
  t.strictSame(await pemFaultsIn(complaint, follows), [`${bad} is empty`]);
  t.strictSame(await pemFaultsIn(complaint, undefined), []);
});
