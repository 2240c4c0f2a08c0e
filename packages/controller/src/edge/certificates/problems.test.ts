import type { AcmeView, CertificateView } from '@shoal/common';
import t from 'tap';
import { certificate } from '../../serve/operations/fake-certificates.test.support.js';
import { certificateProblems } from './problems.js';

const dayMs = 86_400_000;
const acme: AcmeView = {
  directory: 'https://ca.example',
  hosts: ['shop.example'],
  challenge: 'http-01',
  dnsProvider: '',
  state: 'scheduled',
  nextAttemptAt: dayMs,
  advised: false,
  failures: 0,
  lastFailure: null,
};

function textsOf(view: Partial<CertificateView>): string[] {
  return certificateProblems([{ ...certificate, ...view }], 0).map(({ text }) => text);
}

t.test('short-lived certificates warn only when their renewal is late', async (t) => {
  t.strictSame(textsOf({ days: 6, notAfter: 2 * dayMs }), []);
  t.strictSame(textsOf({ days: 6, notAfter: dayMs }), ['Certificate shop expires in 24 h']);
  const ordered = { source: 'acme', notAfter: 3 * dayMs } as const;
  t.strictSame(textsOf({ ...ordered, acme }), []);
  const lastFailure = { at: 0, reason: 'acme-rate-limited', message: 'The CA answered 429', hint: '' };
  t.strictSame(textsOf({ ...ordered, acme: { ...acme, state: 'ordering', failures: 2, lastFailure } }), [
    'Certificate shop expires in 3 d',
    'The renewal of certificate shop fails: The CA answered 429',
  ]);
});

t.test(
  'a node that refused the newest version is reported, with the expiry of the one it kept',
  async (t) => {
    const nodes = [{ node: 'lb1', state: 'failed', notAfter: 5 * dayMs, problem: 'bad\nkey' }] as const;
    t.strictSame(textsOf({ source: 'imported', notAfter: 90 * dayMs, nodes }), [
      'The older version of certificate shop on some nodes expires in 5 d',
      "The newest version of certificate shop isn't in force on lb1: bad key",
    ]);
  },
);
