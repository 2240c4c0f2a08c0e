import type { LicenseView } from '@shoal/common';
import { test } from 'tap';
import { loadLogic } from './console-logic.js';

/** The tested functions: descriptions of the license. */
interface Logic {
  usageWords(use: { used: number; limit: number | null }): string;
  usageTone(use: { used: number; limit: number | null }): string;
  serviceLimitWords(limits: Readonly<Record<string, number>>): string;
  featureWords(features: readonly string[]): string;
  licenseDifferences(
    before: LicenseView,
    after: LicenseView,
    now: number,
  ): readonly { what: string; before: string; after: string; isChanged: boolean }[];
  withNextLicense(license: LicenseView, next: object): LicenseView;
  leaseProblems(nodes: readonly object[]): readonly object[];
}

const logic = await loadLogic<Logic>(['data/lib/license-words']);

test('a license is described, and compared with another one', async (t) => {
  const limit = (used: number, most: number | null) => ({ used, limit: most });
  t.equal(logic.usageWords(limit(2, 5)), '2 of 5');
  t.equal(logic.usageWords(limit(3, null)), '3, no limit');
  t.same(
    [limit(1, 2), limit(2, 2), limit(3, 2), limit(9, null)].map((use) => logic.usageTone(use)),
    ['good', 'warn', 'bad', 'good'],
  );
  t.equal(logic.serviceLimitWords({ requestsPerSecond: 5000 }), '5,000 requests per second');
  t.equal(logic.serviceLimitWords({}), 'no limit');
  t.same([['*'], [], ['waf', 'sso']].map(logic.featureWords), ['all', 'none', 'waf, sso']);
  const now = Date.UTC(2027, 0, 1);
  const limits = { sites: limit(1, 1), nodes: limit(2, 10), features: [], service: {} };
  const before = { tier: 'free', licenseId: null, expiresAt: null, leaseMs: 1000, limits } as never;
  const after = {
    tier: 'premium',
    licenseId: 'a',
    customer: 'Harbor',
    expiresAt: now + 86_400_000,
    leaseMs: 1000,
    limits: { ...limits, sites: limit(1, 5) },
  } as never;
  const changed = logic.licenseDifferences(before, after, now).filter(({ isChanged }) => isChanged);
  t.same(
    changed.map((row) => [row.what, row.before, row.after]),
    [
      ['License', 'none', 'a'],
      ['Tier', 'free', 'premium'],
      ['Customer', '–', 'Harbor'],
      ['Expires', '–', '2027-01-02, 24 h left'],
      ['Locations', '1 of 1', '1 of 5'],
    ],
  );
  const node = (name: string, state: string) => ({ name, lease: { tier: 'free', state, expiresAt: 1 } });
  t.same(
    logic.leaseProblems([
      node('c', 'expired'),
      node('b', 'degraded'),
      node('a', 'degraded'),
      { lease: null },
    ]),
    [
      { state: 'degraded', nodes: ['a', 'b'] },
      { state: 'expired', nodes: ['c'] },
    ],
    'the more severe state first',
  );
  t.same(logic.leaseProblems([node('a', 'warning')]), []);
});

test('the next license is shown with the current usage', async (t) => {
  const use = (limit: number) => ({ used: 2, limit });
  const license = { tier: 'free', status: 'none', limits: { sites: use(1), nodes: use(10) } } as never;
  const limits = { sites: 5, nodes: null, features: ['waf'], service: {} };
  t.match(logic.withNextLicense(license, { licenseId: 'b', tier: 'premium', limits }), {
    ...{ licenseId: 'b', tier: 'premium', status: 'active' },
    limits: { sites: use(5), nodes: { used: 2, limit: null }, features: ['waf'] },
  });
});
