import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { goTo } from './story.js';
import { visit } from './visit.js';

test('a controller that does not answer is named, instead of "No requests"', {
  skip: needs('chromium'),
}, async (t) => {
  const cluster = madeUpCluster('none');
  const missing = ['c1'];
  const { page, problems } = await visit(t, {
    ...cluster,
    'service.list': (input) => ({
      services: (cluster['service.list']?.(input).services ?? []).map((one) => ({
        ...one,
        trafficSince: Date.now(),
      })),
    }),
    'traffic.query': () => ({ since: 0, until: 1, stepMs: 1, groups: [], missing }),
    'log.search': () => ({ lines: [], truncated: false, missing }),
  });
  await page.getByText('Controller c1 did not answer, so the traffic figures').waitFor();
  await page.getByText('The leading controller has just changed').waitFor();
  t.equal(await page.getByText('No requests').count(), 0);
  await checkLooks(t, page, 'activity-missing-history');
  await goTo(page, 'Logs');
  await page.getByText('Controller c1 did not answer, so the log lines').waitFor();
  await checkLooks(t, page, 'logs-missing-history');
  t.same(problems, []);
});

test('a search says which logs are sampled', { skip: needs('chromium') }, async (t) => {
  const note =
    'The access log of web is sampled: it keeps requests with status 400 or higher, those slower than 1s, and 1% of the rest.';
  const { page, problems } = await visit(t, {
    ...madeUpCluster('none'),
    'log.search': () => ({ lines: [], truncated: false, notes: [note] }),
  });
  await goTo(page, 'Logs');
  await page.getByText(note).waitFor();
  await checkLooks(t, page, 'logs-sampled');
  t.same(problems, []);
});
