import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { createWork, serveHttps, type Work } from '@shoal/controller/testing/git';
import type { Page } from 'playwright-core';
import t, { type Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, type Part, post, runStory, type Story, serve, spec } from './story.js';
import { region } from './visit.js';

const subject = 'Greet with <b>ahoy</b>';
const file = 'deploy/cluster.yaml';
let work: Work;

const parts: Part[] = [
  ['without a source, the page explains how to follow a branch', empty],
  ['a commit waits for approval, and its revision names it', approval],
  ['a broken commit shows its line, and a refused one can be retried', retry],
  ['a change by hand pauses following, and its patch applies to the repository', byHand],
  ['following is paused and resumed, but not by viewers', pause],
  ['a failed rollout advises a push', failed],
];

const skip = needs('git');
if (skip) t.test('Git in the console', { skip }, async () => {});
else {
  work = createWork(t);
  runStory('Git in the console', parts, (story) => serve(story, ['node-1'], spec('hello')));
}

const confirm = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true }).click();

async function empty(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Git');
  await page.getByText('shoal git follow').waitFor();
  await checkLooks(t, page, 'git-empty');
}

async function approval(part: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const id = work.commit(subject, { [file]: spec('ahoy') });
  const { url, ca, token } = await serveHttps(t, work);
  await post(story, '/git/follow', {
    url,
    ca,
    token: 'wrong',
    folder: 'deploy',
    interval: '1d',
    role: 'viewer',
  });
  await page.getByRole('main').getByText('refuses the login').waitFor();
  await checkLooks(part, page, 'git-unreachable');

  await post(story, '/git/follow', { token });
  await region(page, 'Waiting').getByText('It needs approval').waitFor();
  part.equal(await cluster.ask(1), 'hello');
  await button(page, `Approve commit ${id.slice(0, 7)}`).click();
  await checkLooks(part, page, 'git-approve');
  await confirm(page, 'Approve');
  await region(page, 'Running').getByText(subject).waitFor();
  part.equal(await cluster.ask(1), 'ahoy');

  const named = `${id.slice(0, 7)} ${subject} by Zoë Lee`;
  await goTo(page, 'Revisions');
  await page.getByRole('table').getByText(named).waitFor();
  await checkLooks(part, page, 'git-revisions');
  await page.getByRole('link', { name: '2', exact: true }).click();
  await page.getByText(`Commit ${named}`).waitFor();
  await checkLooks(part, page, 'git-revision');
}

async function retry(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/git/follow', { role: 'operator' });
  await goTo(page, 'Git');
  work.commit('Move the port', { [file]: spec('ahoy').replace('nodes:', 'nods:') });
  await button(page, 'Check now').click();
  await region(page, 'Waiting').getByText(`${file}:5:`).first().waitFor();
  t.equal(await region(page, 'Waiting').getByText('unknown key').count(), 1);
  await checkLooks(t, page, 'git-invalid');

  work.commit('Greet in secret', { [file]: spec('ahoy').replace('"ahoy"', '{ secret: greeting }') });
  await button(page, 'Check now').click();
  await button(page, /^Retry commit/).waitFor();
  await checkLooks(t, page, 'git-refused');
  await post(story, '/secrets/greeting', { value: 'psst!' });
  await sameSecret(t, page);
  await button(page, /^Retry commit/).click();
  await confirm(page, 'Retry');
  await region(page, 'Running').getByText('Greet in secret').waitFor();
  t.equal(await cluster.ask(1), 'psst!');
}

async function sameSecret(t: Test, page: Page): Promise<void> {
  await goTo(page, 'Secrets');
  await region(page, 'Secrets in Git')
    .getByText(/^age1\w{58}$/)
    .waitFor();
  await button(page, /^New value/).click();
  await page.getByRole('dialog').getByLabel('Value').fill('psst!');
  await confirm(page, 'Set');
  await page.getByText('It has this value already').waitFor();
  await checkLooks(t, page, 'git-secrets');
  await confirm(page, 'Cancel');
  await goTo(page, 'Git');
}

async function byHand(t: Test, { page, cluster }: Story): Promise<void> {
  await page.goto(`${cluster.url}/revisions/1?do=restore`);
  await page.getByRole('dialog').getByText('This change pauses following Git').waitFor();
  await checkLooks(t, page, 'git-by-hand');
  await confirm(page, 'Restore');
  await page.waitForURL('**/rollouts/4');
  await goTo(page, 'Git');
  await page.getByText('Following is paused').waitFor();
  await button(page, 'Download patch').waitFor();
  await region(page, 'Running, with changes by hand').waitFor();
  await checkLooks(t, page, 'git-patch');

  await button(page, 'Resume following').click();
  await confirm(page, 'Resume');
  await page.getByRole('alert').getByText('The branch lacks changes by hand').waitFor();
  await checkLooks(t, page, 'git-resume');
  await confirm(page, 'Cancel');

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, 'Download patch').click(),
  ]);
  work.git('apply', await download.path());
  work.commit('Keep the emergency change');
  await button(page, 'Resume following').click();
  await confirm(page, 'Resume');
  await region(page, 'Running').getByText('Keep the emergency change').waitFor();
  t.ok(await until('the restored answer', async () => (await cluster.ask(1)) === 'hello'));
}

async function pause(t: Test, { page, cluster }: Story): Promise<void> {
  await button(page, 'Pause following').click();
  await confirm(page, 'Pause');
  await page.getByText('Following is paused').waitFor();
  work.commit('Greet again', { [file]: spec('again') });
  await button(page, 'Check now').click();
  await region(page, 'Waiting').getByText('Greet again').waitFor();

  await page.route('**/api/v1/session', (route) =>
    route.fulfill({ json: { user: { name: 'vera', role: 'viewer' }, firstRun: false } }),
  );
  await page.reload();
  await region(page, 'Waiting').waitFor();
  t.equal(await page.getByRole('main').getByRole('button').count(), 0);
  await checkLooks(t, page, 'git-viewer');
  await page.unroute('**/api/v1/session');
  await page.reload();

  await button(page, 'Resume following').click();
  await confirm(page, 'Resume');
  await region(page, 'Running').getByText('Greet again').waitFor();
  t.equal(await cluster.ask(1), 'again');
}

async function failed(t: Test, { page, cluster }: Story): Promise<void> {
  work.commit('Hurry', { [file]: spec('late', 'rollout: { deadline: 1s, gate: { observe: 1m } }\n') });
  await button(page, 'Check now').click();
  const text = await region(page, 'Waiting')
    .getByText(/Revision \d+ failed/)
    .textContent();
  await page.goto(`${cluster.url}/rollouts/${/\d+/.exec(String(text))}`);
  await page.getByText('Correct the spec and push it').waitFor();
  await checkLooks(t, page, 'git-failed');
}
