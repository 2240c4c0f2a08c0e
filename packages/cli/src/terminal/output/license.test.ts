import type { LicenseView } from '@shoal/common';
import { test } from 'tap';
import {
  installedText,
  leaseText,
  licenseLine,
  licenseText,
  onlyInstalled,
  previewText,
  removedText,
} from './license.js';
import { palette } from './text.js';

const plain = palette({ isTTY: false });
const colored = palette({ isTTY: true }, {});

test('a license is shown with tier, usage and expiry, in one line or in full', async (t) => {
  const now = Date.now();
  const license: LicenseView = {
    ...{ tier: 'e-commerce', licenseId: 'L-1', vendor: 'Acme', customer: 'Shop', status: 'active' },
    ...{ expiresAt: now + 20.5 * 86_400_000, graceEndsAt: now + 34.5 * 86_400_000, leaseMs: 604_800_000 },
    limits: {
      sites: { limit: 2, used: 1 },
      nodes: { limit: null, used: 14 },
      features: [],
      service: { requestsPerSecond: 500 },
    },
    next: [],
    gap: null,
    coveredUntil: now + 20.5 * 86_400_000,
    problems: [],
    warnings: [],
  };
  const notice = {
    code: 'license-nodes-exceeded',
    severity: 'warning',
    text: '',
    at: null,
    actions: [],
    subject: { kind: 'license', name: '' },
  } as const;
  const advice = { advice: '', actions: [], hint: '' };
  const none: LicenseView = {
    ...license,
    ...{ tier: 'free', licenseId: null, vendor: null, customer: null, status: 'none' },
    ...{ expiresAt: null, graceEndsAt: null },
    limits: { ...license.limits, sites: { limit: 1, used: 1 }, nodes: { limit: 10, used: 12 } },
    problems: [
      {
        source: 'installed',
        licenseId: 'L-0',
        known: null,
        reason: 'superseded',
        message: 'the license L-0 does not count: older',
        advice: '',
        actions: [],
        hint: 'shoal license rm L-0',
      },
    ],
    warnings: [{ ...notice, message: '12 nodes are enrolled' }],
  };
  t.match(
    licenseLine(license, plain),
    /^e-commerce \(L-1, Shop\), until \S+ \S+ \(20 d left\); 1 of 2 locations, 14 nodes \(no limit\); 500 requests\/s per node and service$/,
  );
  const unlimited = { ...none, limits: { ...none.limits, service: {} } };
  t.equal(licenseLine(unlimited, plain), 'free, no license; 1 of 1 location, 12 of 10 nodes');
  const sites = { limit: 2, used: 2, uncounted: 1 };
  t.match(
    licenseLine({ ...license, limits: { ...license.limits, sites } }, plain),
    '2 of 2 locations (and 1 for voters), 14 nodes',
  );
  t.match(
    licenseLine({ ...license, status: 'grace', expiresAt: now - 1 }, plain),
    /^e-commerce \(L-1, Shop\), expired 1 s ago, in force until/,
  );
  t.match(
    licenseText(license, plain),
    /^locations {4}1 of 2\nnodes {8}14, no limit\nfeatures {5}none\nper service {2}requestsPerSecond 500 \(on each node\)\nleases last {2}7d$/m,
  );
  const unasked = { ...license.limits, service: { requestPerSecond: 100, burst: 2 } };
  t.match(
    licenseText({ ...license, limits: unasked }, plain),
    /^warning {6}no built-in blueprint uses the service limit "requestPerSecond"; did you mean "requestsPerSecond"\?\nnote {9}no built-in blueprint uses the service limit "burst"; known limits: requestsPerSecond$/m,
  );
  t.match(
    licenseText(none, plain),
    /^warning {6}12 nodes are enrolled\nnot in force the license L-0 does not count: older. shoal license rm L-0$/m,
  );
  const summary = {
    customer: 'Shop',
    vendor: 'Acme',
    notBefore: now,
    expiresAt: now + 9,
    graceEndsAt: now + 9,
  };
  const known = { ...summary, licenseId: 'L-1', tier: 'e-commerce' };
  const problem = { source: 'installed', licenseId: 'L-1', known, reason: 'key-revoked' as const };
  const refused: LicenseView = {
    ...{ ...none, status: 'refused', problems: [{ ...problem, message: 'it is refused', ...advice }] },
    warnings: [{ ...notice, severity: 'critical', message: 'The license L-1 does not count: it is refused' }],
  };
  t.match(licenseLine(refused, plain), /^free, no valid license: 1 refused \(L-1\); /);
  t.match(
    licenseText(refused, colored),
    /31mproblem.\[0m {6}The license L-1 does not count: it is refused\n$/,
    'shown once, in red',
  );
  const next = { ...summary, licenseId: 'L-2', tier: 'premium', source: 'installed', message: 'counts soon' };
  const { features, service } = license.limits;
  const limits = { sites: 5, nodes: null, features, service };
  const followed = { ...license, next: [{ ...next, limits, countsFrom: now }] };
  t.match(licenseLine(followed, plain), / \(20 d left\), then L-2 \(premium\); 1 of 2 locations/);
  t.match(licenseText(followed, plain), /^next {9}L-2, premium, from \S+ \S+ to \S+ \S+$/m);
  const inGrace = { ...license, next: [{ ...next, limits, countsFrom: now + 9 }] };
  t.match(
    licenseText(inGrace, plain),
    /^next {9}L-2, premium, from \S+ \S+, in its grace period until \S+ \S+$/m,
    'not if the previous one has already expired',
  );
  t.match(
    installedText(
      { ...license, outcome: { licenseId: 'L-2', counts: 'later', from: now, message: 'It counts soon' } },
      plain,
    ),
    /^It counts soon\.\ntier {9}e-commerce\n/,
  );
  const outcome = { licenseId: 'L-1', counts: 'now', from: now } as const;
  t.match(
    previewText(
      { ...license, outcome: { ...outcome, message: 'The license L-1 (e-commerce) counts at once' } },
      none,
      plain,
    ),
    /^Nothing was installed\. With this license:\nThe license L-1 \(e-commerce\) counts at once\.\ntier {9}free -> e-commerce\nlicense {6}none -> L-1\n(?:.*\n)+locations {4}1 of 1 -> 1 of 2\n/,
  );
  t.match(
    previewText(
      { ...license, outcome: { ...outcome, message: 'The license L-1 (gold) does not count: it is older' } },
      license,
      plain,
    ),
    /^Nothing was installed\. With this license:\nThe license L-1 \(gold\) does not count: it is older\.\ntier {9}e-commerce\n/,
  );
  const alone = { ...none, problems: [], limits: { ...none.limits, service: { requestsPerSecond: 100 } } };
  t.equal(onlyInstalled(license), 'L-1');
  t.equal(onlyInstalled(none), 'L-0', "one that isn't in use");
  t.match(
    removedText('L-1', license, alone, plain),
    /^L-1 removed; the free tier now applies: 1 location, 10 nodes, 100 requests\/s per node and service\.\ntier {9}free\n/,
  );
  t.match(removedText('L-0', none, alone, plain), /^L-0 removed; the free tier still applies: /);
  const gold = { ...license, licenseId: 'L-2', tier: 'gold' };
  t.match(removedText('L-1', license, gold, plain), /^L-1 removed; L-2 \(gold\) is now in force\.\n/);
  t.match(removedText('L-3', gold, gold, plain), /^L-3 removed; L-2 \(gold\) stays in force\.\n/);
  t.match(
    licenseText({ ...license, customer: 'a\u001b[2J' }, plain),
    /a\\x1b\[2J/,
    'nothing of it commands a terminal',
  );
  t.equal(leaseText(null, plain), '-');
  t.equal(leaseText({ tier: 'free', state: 'degraded', expiresAt: null }, plain), 'free degraded');
  t.equal(
    leaseText({ tier: 'premium', state: 'active', expiresAt: now + 7_300_000 }, plain),
    'premium active 2h',
  );
});
