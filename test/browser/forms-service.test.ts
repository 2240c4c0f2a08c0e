import { needs } from '@shoal/common/testing/needs';
import { type Test, test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { madeUpMetrics } from './made-up-metrics.js';
import { servicesOf } from './made-up-services.js';
import { button, goTo, heading, post, row, runStory, type Story, section, serve, spec } from './story.js';
import { region, table, visit } from './visit.js';

const markup = '<img src=x onerror=alert(1)>';

runStory(
  'a service is looked at, changed back and removed without the editor',
  [
    ['nodes show their address and load', nodes],
    ['a failure names the line of the spec', failure],
    ['a change is undone on the page of its service', undo],
    ['a service is removed, and that is undone in the list of changes', remove],
  ],
  (story) => serve(story, ['node-1'], spec('first')),
);

async function nodes(t: Test, { page }: Story): Promise<void> {
  await row(page, 'node-1')
    .getByText(/^127\.70\.\d+\.1$/)
    .waitFor();
  for (const name of ['CPU', 'Memory', 'Disk'])
    await row(page, 'node-1').locator(`[data-label="${name}"]`).getByText(/\d%$/).waitFor();
  await checkLooks(t, page, 'nodes-usage');
}

async function failure(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await post(story, '/spec/apply', {
    spec: spec('never seen', '      upstreams: ["gone.invalid:99999"]\n').replace('8080', '8081'),
  });
  await goTo(page, 'Activity');
  await heading(page, /rejected revision 2.*the new configuration of web is invalid\.$/).waitFor();
  await page.getByText('Check line 9 of the spec: upstreams:').waitFor();
  await page.getByLabel('Command output').getByText('expected host:port').waitFor();
  await checkLooks(t, page, 'activity-failure');
  await section(page, 'web').first().click();
  t.match(
    await region(page, 'About')
      .getByRole('link', { name: /^http:/ })
      .textContent(),
    /:8080$/,
    'not the rejected port',
  );
}

async function undo(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/spec/apply', { spec: spec('second'), reason: markup });
  await goTo(page, 'Services');
  await section(page, 'web').click();
  await page.getByRole('row', { name: `3 current ${markup}` }).waitFor();
  const address = await region(page, 'About')
    .getByRole('link', { name: /^http:/ })
    .getAttribute('href');
  t.equal(await (await fetch(address ?? '')).text(), 'second', 'the service answers at its address');
  await checkLooks(t, page, 'service-about');
  await button(page, 'Roll back…').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Roll web back to revision 1?').waitFor();
  await dialog.getByText('services.web.params.body').waitFor();
  await checkLooks(t, page, 'undo');
  await dialog.getByRole('button', { name: 'Roll back' }).click();
  await heading(page, /^Rollout of revision 4 succeeded/).waitFor();
  t.equal(await cluster.ask(1), 'first', 'not the revision between them, which failed');
}

async function remove(t: Test, { page, cluster }: Story): Promise<void> {
  const dialog = page.getByRole('dialog');
  await goTo(page, 'Services');
  await section(page, 'web').click();
  await button(page, 'Remove…').click();
  await dialog.getByText(/removes the service web from node-1/).waitFor();
  await dialog.getByText('shoal service purge web').waitFor();
  await checkLooks(t, page, 'service-remove');
  await dialog.getByRole('button', { name: 'Remove' }).click();
  await heading(page, /^Rollout of revision 5 succeeded/).waitFor();
  await t.rejects(cluster.ask(1));
  await goTo(page, 'Revisions');
  await page.getByRole('row', { name: /^5 active Removed web/ }).waitFor();
  await checkLooks(t, page, 'changes');
  await button(page, 'Undo revision 3').click();
  await dialog.getByText('This also undoes all changes of web after revision 3').waitFor();
  await page.keyboard.press('Escape');
  await button(page, 'Undo revision 5').click();
  await dialog.getByRole('button', { name: 'Undo' }).click();
  await heading(page, /^Rollout of revision 6 succeeded/).waitFor();
  t.equal(await cluster.ask(1), 'first');
  await page.goto(`${cluster.url}/revisions/6?do=undo`);
  await dialog.getByText('Undo revision 6?').waitFor();
}

const options = { skip: needs('chromium') };

test("a blueprint's charts have units, and replicas their lag", options, async (t) => {
  const auth = servicesOf('none').find(({ name }) => name === 'auth');
  if (auth?.nodes[0] === undefined) throw new Error('a made-up service is missing');
  const service = {
    ...auth,
    addresses: ['javascript:alert(1)', markup, 'https://id.example', '10.0.0.1:5432'],
    charts: [{ title: 'Arrivals', metric: 'auth_logins_total', unit: 'logins' }],
    nodes: [
      { ...auth.nodes[0], primary: true },
      { ...auth.nodes[0], node: 'gw-2', lagMs: 1240 },
    ],
  };
  const answers = { ...madeUpCluster('none'), ...madeUpMetrics('auth'), 'service.get': () => service };
  const { page, problems } = await visit(t, answers, '/services/auth');
  await region(page, 'Metrics')
    .getByRole('figure', { name: /^Arrivals \(logins\/s\)/ })
    .waitFor();
  t.equal(await region(page, 'Metrics').getByRole('figure').count(), 1);
  await table(page, 'Nodes of auth')
    .getByRole('row', { name: /gw-2.*replica, 1\.2 s behind/ })
    .waitFor();
  const links = await region(page, 'About').getByRole('link').allTextContents();
  t.same(links, ['https://id.example', 'keycloak', 'gw-1'], 'only web addresses are links');
  await checkLooks(t, page, 'service-replicated');
  t.same(problems, []);
});

test('an alert that only names a revision does not offer to undo it', options, async (t) => {
  const cluster = madeUpCluster('backend');
  const change = { code: 'revision-diff', text: 'See the change', command: 'shoal', link: '/revisions/12' };
  const status = cluster['status.get']?.(new URLSearchParams());
  if (status === undefined) throw new Error('the made-up cluster has no status');
  const notices = status.notices.slice(1).map((notice) => ({ ...notice, actions: [change] }));
  const { page } = await visit(t, { ...cluster, 'status.get': () => ({ ...status, notices }) });
  await section(page, 'See the change').waitFor();
  t.equal(await section(page, 'Undo it').count(), 0);
});
