import type { ProtectionProviderView, UnderAttackView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button } from './story.js';
import { visit } from './visit.js';

const shop: ProtectionProviderView = {
  ...{ name: 'shop', kind: 'cloudflare', state: 'off' },
  ...{ previousLevel: null, answeredAt: Date.now(), problem: null },
};
const threshold = { services: ['lb'], requestsPerSecond: 5000, measured: 7200, pausedUntil: null };
const on: UnderAttackView = {
  attack: { since: Date.now(), by: 'Anna', until: Date.now() + 4 * 3_600_000 },
  threshold,
  providers: [{ ...shop, state: 'on', previousLevel: 'medium' }],
};
const problem = 'Cloudflare refused the API token (status 403, code 9109: <b>Invalid access token</b>)';
const stuck: UnderAttackView = {
  attack: null,
  threshold: { ...threshold, pausedUntil: Date.now() + 900_000 },
  providers: [{ ...shop, state: 'switching-off', previousLevel: 'medium', problem }],
};

test('under-attack mode is switched on and off, and a failing provider is shown', {
  skip: needs('chromium'),
}, async (t) => {
  const requests: string[] = [];
  let view: UnderAttackView = { attack: null, threshold, providers: [shop] };
  const changeTo = (next: UnderAttackView) => (input: URLSearchParams) => {
    requests.push(String(input));
    view = next;
    return next;
  };
  const answers = {
    ...madeUpCluster('backend'),
    'ban.list': () => ({ bans: [], total: 0, enforcedBy: [] }),
    'under-attack.get': () => view,
    'under-attack.start': changeTo(on),
    'under-attack.stop': changeTo(stuck),
  };
  const { page, problems } = await visit(t, answers, '/protection');
  await button(page, 'Switch on…').click();
  await page.getByLabel('Switch off after').selectOption('4 hours');
  await checkLooks(t, page, 'under-attack-start');
  await page.getByRole('button', { name: 'Switch on', exact: true }).click();
  await page.getByText('Under-attack mode is on').waitFor();
  await checkLooks(t, page, 'under-attack-on');
  await button(page, 'Switch off…').click();
  await page.getByRole('button', { name: 'Switch off', exact: true }).click();
  await page.getByText(problem).waitFor();
  await checkLooks(t, page, 'under-attack-failing');
  t.same(requests, ['forMs=14400000', 'pauseMs=900000']);
  t.same(problems, []);
});
