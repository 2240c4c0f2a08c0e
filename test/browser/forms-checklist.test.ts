import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, heading, logInFirst, post, runStory, type Story, section, spec } from './story.js';
import { region } from './visit.js';

runStory(
  'the first page of a new cluster is a checklist',
  [['each tick follows the cluster', ticks]],
  logInFirst,
);

async function ticks(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const list = region(page, 'Set up this cluster');
  const item = (text: string) => list.getByRole('listitem').filter({ hasText: text });
  await item('to do Connect hosts').waitFor();
  t.equal(await item('to do').count(), 5);
  await checkLooks(t, page, 'checklist-empty');
  for (const link of await list.getByRole('link').allTextContents()) {
    await section(page, link).click();
    await heading(page, /^(Add hosts|Add a service|Certificates|Backups|Alerts)$/).waitFor();
    await page.goBack();
  }
  const { token } = await post<{ token: string }>(story, '/tokens', {});
  await cluster.join('node-1', token);
  await item('done Connect hosts').waitFor();
  await post(story, '/spec/apply', { spec: spec('first') });
  await post(story, '/certificates/inner/issue', { hosts: ['inner.example'] });
  // Nothing is sent to it: there are no alerts.
  await post(story, '/settings/alerts', { settings: { receivers: [{ webhook: `${cluster.url}/hook` }] } });
  for (const step of ['Run a service', 'Get a certificate', 'Send alerts'])
    await item(`done ${step}`).waitFor();
  t.match(await item('to do').allTextContents(), [/Send backups off-site/]);
  await checkLooks(t, page, 'checklist');
  await button(page, 'Hide').click();
  await list.waitFor({ state: 'detached' });
}
