import {
  createSigningKey,
  type Lease,
  type License,
  type LicenseProblemView,
  verifyDocument,
} from '@shoal/common';
import t from 'tap';
import { effectiveLicense } from './effective-license.js';
import { Leases } from './leases.js';

const hour = 3_600_000;
const day = 24 * hour;
const key = createSigningKey();
const license: License = {
  ...{ id: 'L-1', vendor: 'v', customer: 'c', keyId: 'k', cluster: 'any', tier: 'gold' },
  limits: { sites: 3, nodes: null, features: ['waf'], service: { requestsPerSecond: 500 } },
  ...{ issuedAt: 0, notBefore: 0, expiresAt: 100 * day, graceMs: day, leaseMs: 2 * day, warnDays: [30] },
};

/** Leases at a time during the license, with this limit from the configuration. */
function leases(
  now: number,
  { leaseMs = license.leaseMs, ttlMs = undefined as number | undefined, others = [] as License[] } = {},
) {
  const own = { ...license, leaseMs };
  const effective = effectiveLicense(
    [own, ...others].map((one) => ({ source: 'installed', license: one })),
    now,
  );
  let serial = 7;
  return new Leases({
    ...{ clusterId: 'c1', privateKeyPem: key.privateKeyPem, ttlMs, now: () => now },
    effective: () => effective,
    serial: () => serial++,
  });
}

function granted(from: Leases, node = 'web1'): Lease {
  const { payload, signature } = from.grant(node) as { payload: Buffer; signature: Buffer };
  return verifyDocument<Lease>({ payload, signature }, key.publicKeyPem, 'lease');
}

t.test("a lease carries the license's limits and term, and is bound to cluster and node", async (t) => {
  const made = leases(5 * day);
  t.same(granted(made), {
    ...{ format: 2, clusterId: 'c1', node: 'web1', serial: 7, tier: 'gold' },
    ...{
      limits: { requestsPerSecond: 500 },
      features: ['waf'],
      licenseId: 'L-1',
      licenseExpiresAt: 100 * day,
    },
    ...{ issuedAt: 5 * day, expiresAt: 7 * day, graceMs: Math.round((2 * day) / 7) },
  });
  t.equal(granted(made).serial, 8);
  t.equal(made.granted, 2);
});

t.test(
  "leases keep the license's limits in the grace period, and have those of the free tier after it",
  async (t) => {
    t.match(granted(leases(100.5 * day)), { tier: 'gold', licenseExpiresAt: 100 * day });
    const successor = { ...license, id: 'L-2', notBefore: 100 * day, expiresAt: 300 * day };
    t.match(
      granted(leases(99 * day, { others: [successor] })),
      { licenseId: 'L-1', licenseExpiresAt: 300 * day },
      "nodes don't warn about an expiry that is followed by another license",
    );
    const free = granted(leases(101 * day));
    t.match(free, {
      tier: 'free',
      licenseId: null,
      licenseExpiresAt: null,
      limits: { requestsPerSecond: 100 },
      features: [],
    });
    t.equal(free.expiresAt - free.issuedAt, 7 * day);
  },
);

t.test("an expired license doesn't set the term of leases", async (t) => {
  const now = 200 * day;
  const problem = { reason: 'expired' } as LicenseProblemView;
  const effective = effectiveLicense([{ source: 'installed', license, problem }], now);
  t.match(effective, { state: 'expired', license: { id: 'L-1' } }, 'it is still known');
  const made = new Leases({
    ...{ clusterId: 'c1', privateKeyPem: key.privateKeyPem, ttlMs: undefined, now: () => now },
    effective: () => effective,
    serial: () => 1,
  });
  t.has(granted(made), { tier: 'free', licenseId: null, issuedAt: 200 * day, expiresAt: 207 * day });
});

t.test(
  'leases are renewed every hour or after a third of their term, and leaseTtl can only shorten them',
  async (t) => {
    const of = (options: Parameters<typeof leases>[1]) => {
      const { termMs, renewAfterMs } = leases(day, options);
      return [termMs, renewAfterMs];
    };
    t.same(of({}), [2 * day, hour]);
    t.same(of({ ttlMs: 90 * 60_000 }), [1.5 * hour, hour / 2]);
    t.same(of({ ttlMs: 30 * day }), [2 * day, hour]);
    t.same(of({ leaseMs: 400 * day }), [90 * day, hour], 'agents accept no longer terms');
  },
);

t.test("a node that reports a later serial gets a higher one, and others aren't affected", async (t) => {
  const made = leases(day);
  made.lastSerial('web1', 2_000_000);
  made.lastSerial('web2', 3);
  t.same(
    [granted(made), granted(made), granted(made, 'web2')].map(({ serial }) => serial),
    [2_000_001, 2_000_002, 9],
  );
  made.lastSerial('web1', Number.MAX_SAFE_INTEGER);
  t.equal(granted(made).serial, 10, 'there is no higher serial, so a false report only affects that node');
  made.lastSerial('web1', 2 ** 60);
  t.equal(granted(made).serial, 11);
});

t.test("a node that already has the next serial doesn't get it again", async (t) => {
  const made = leases(day);
  made.lastSerial('web1', 7);
  t.same([granted(made).serial, granted(made).serial], [8, 9]);
});
