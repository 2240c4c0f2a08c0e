import { until } from '@shoal/common/testing/until';
import { FakeProvider } from '@shoal/controller/testing/fake-provider';
import type { Locator, Page } from 'playwright-core';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import {
  button,
  goTo,
  heading,
  password,
  post,
  rollOut,
  runStory,
  type Story,
  section,
  serve,
  spec,
} from './story.js';

/** The kinds of questions that the browser has asked. Each is accepted. */
const asked: string[] = [];

runStory(
  'no input is lost',
  [
    ['a form survives a reload, a link and the end of a login', serviceForm],
    ['its draft is merged with a newer revision, and goes when it is applied', newerRevision],
    ['a dialog survives Back with everything, and a reload without secrets', dialog],
    ['a dialog names a setting that was changed meanwhile', changedSetting],
    ['the editor survives a reload without secrets', editor],
    ['the form for hosts keeps and sends its proxy', hosts],
    ['a draft that breaks its page can be discarded', brokenDraft],
    ['drafts survive single sign-on, belong to their user, and go at logout', singleSignOn],
  ],
  async (story) => {
    story.page.on('dialog', (question) => {
      asked.push(question.type());
      void question.accept();
    });
    await serve(story, ['node-1'], spec('first'));
  },
);

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const restored = (page: Page) => page.getByText('Your draft was restored');
const stored = (page: Page) => page.evaluate<string>('JSON.stringify([sessionStorage, localStorage])');
const holds = (input: Locator, text: string) =>
  until(`a field with ${text}`, async () => (await input.inputValue()) === text);
const openForm = ({ page, cluster }: Story) => page.goto(`${cluster.url}/services/web/settings`);

async function endLogin({ page, context }: Story): Promise<void> {
  await context.clearCookies();
  // Any request notices it. One in the background may already have.
  await page.evaluate(`document.querySelector('form[aria-label="Settings"]')?.requestSubmit()`);
  await page.getByText('Your session has expired or was ended').waitFor();
}

async function serviceForm(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await openForm(story);
  await field(page, 'Body').fill(' my\u00a0text ');
  await button(page, 'Add to Upstreams').click();
  await page.reload();
  await restored(page).waitFor();
  const upstream = page.getByRole('textbox', { name: /^Upstreams? 1$/ });
  await upstream.pressSequentially('\u00a0bücher.example:80\u200b ');
  await page.getByText('xn--bcher-kva.example:80').waitFor();
  await section(page, 'Show the blueprint').click();
  await page.goBack();
  await holds(upstream, 'xn--bcher-kva.example:80');
  await checkLooks(t, page, 'draft-form');
  await button(page, /^Remove Upstream/).click();
  await endLogin(story);
  await checkLooks(t, page, 'draft-login');
  await field(page, 'User name').fill('\u200badmin ');
  await field(page, 'Password').fill(password);
  await button(page, 'Log in').click();
  t.equal(await field(page, 'Body').inputValue(), ' my\u00a0text ');
  t.same(asked, []);
}

async function newerRevision(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await field(page, 'Body').fill('mine');
  await rollOut(story, { spec: spec('theirs', '      listenOn: node\n') });
  await page.reload();
  await page.getByText('Someone else has also changed Body').waitFor();
  await button(page, 'Use mine').click();
  await button(page, 'Review').click();
  await field(page, 'Reason').pressSequentially(' for two words ');
  await page.locator('button[aria-disabled="false"]', { hasText: /^Apply$/ }).click();
  await section(page, 'Show the service').waitFor();
  t.notMatch(await stored(page), /mine|two words/);
  await goTo(page, 'Apply');
  t.match(await field(page, 'Spec (YAML)').inputValue(), /mine.*listenOn: node/s);
}

async function dialog(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Certificates');
  await button(page, 'Add certificate').click();
  await field(page, 'Name').fill(' shop\u200b');
  await field(page, 'Password').fill(' sesame ');
  await field(page, 'Pasted PEM').fill('sesame');
  await field(page, 'Files').setInputFiles({
    name: 'shop.pem',
    mimeType: 'text/plain',
    buffer: Buffer.from('sesame'),
  });
  await page.goBack();
  await heading(page, 'Blueprints').waitFor();
  await page.goForward();
  await button(page, 'Continue').click();
  await holds(field(page, 'Password'), ' sesame ');
  await button(page, 'Remove shop.pem').waitFor();
  await button(page, 'Cluster CA').click();
  await field(page, 'Host names').fill('*.bücher.example\u00a0');
  t.notMatch(await stored(page), /sesame/);
  await page.reload();
  t.same(asked.splice(0), ['beforeunload']);
  await button(page, 'Add certificate').waitFor();
  await checkLooks(t, page, 'draft-of-dialog');
  await button(page, 'Continue').click();
  await holds(field(page, 'Host names'), '*.xn--bcher-kva.example');
  await page.getByText('Enter them again').waitFor();
  await checkLooks(t, page, 'draft-dialog');
  await button(page, 'Issue').click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await page.getByText('*.xn--bcher-kva.example').first().waitFor();
  t.notMatch(await stored(page), /shop/);
}

async function changedSetting(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await section(page, 'Alerts').click();
  await button(page, 'Change the limits').click();
  await field(page, 'Send after').fill('7m');
  await post(story, '/settings/alerts', { settings: { after: '9m', repeat: '3h' } });
  await page.reload();
  await button(page, 'Change the limits').click();
  await page.getByText('Send after was changed to “9m” meanwhile').waitFor();
  t.equal(await field(page, 'Repeat every').inputValue(), '3h');
  await button(page, 'Discard draft').click();
  t.notMatch(await stored(page), /7m/);
}

async function editor(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await goTo(page, 'Apply');
  await field(page, 'Spec (YAML)').fill(spec('edited', '      password: sesame\n'));
  t.notMatch(await stored(page), /sesame/);
  await rollOut(story, { spec: spec('newer') });
  await page.reload();
  t.same(asked.splice(0), ['beforeunload']);
  await holds(field(page, 'Spec (YAML)'), spec('edited', '      password: @enter-this-again\n'));
  await page.getByText('has committed revision 4 in the meantime').waitFor();
  await button(page, 'Discard draft').click();
  await holds(field(page, 'Spec (YAML)'), spec('newer'));
}

async function hosts(t: Test, { page, cluster }: Story): Promise<void> {
  await page.goto(`${cluster.url}/additions`);
  await field(page, 'Name').fill('\u200bweb-1 ');
  await field(page, 'Address').fill('not an address');
  await page.getByText('The hosts need an HTTP proxy').click();
  await field(page, 'Proxy').fill(' http://bücher.example:3128');
  await field(page, 'Proxy user').fill('ops');
  await page.reload();
  await field(page, 'Proxy password').fill('sesame');
  t.notMatch(await stored(page), /sesame/);
  await checkLooks(t, page, 'draft-hosts');
  const sent = page.waitForRequest((request) => request.method() === 'POST');
  await button(page, 'Continue').click();
  t.same((await sent).postDataJSON(), {
    hosts: [{ name: 'web-1', host: 'not an address' }],
    proxy: { url: 'http://xn--bcher-kva.example:3128', user: 'ops', password: 'sesame' },
  });
  t.match(await page.getByRole('alert').textContent(), /^Host 1: address: expected/);
  await button(page, 'Discard draft').click();
}

async function brokenDraft(t: Test, { page, problems }: Story): Promise<void> {
  t.same(problems, []);
  await page.evaluate(`sessionStorage['shoal.drafts.1'] = '{"user":"admin","drafts":[["hosts",{}]]}'`);
  await page.reload();
  await button(page, 'Discard drafts and reload').click();
  await heading(page, 'Add hosts').waitFor();
  t.match(problems.splice(0), [/^script/]);
}

async function singleSignOn(t: Test, story: Story): Promise<void> {
  const { page, context } = story;
  const provider = await FakeProvider.start(t);
  provider.people.set('ann', { preferred_username: 'ann' });
  provider.loggedIn = 'ann';
  provider.metadata = { end_session_endpoint: undefined };
  const settings = {
    issuer: provider.issuer,
    clientId: 'shoal',
    clientSecret: 'client-secret',
    defaultRole: 'operator',
  };
  await post(story, '/settings/sso', { settings });
  const interrupt = async (body: string) => {
    await field(page, 'Body').fill(body);
    await endLogin(story);
    await page.getByRole('link', { name: /^Log in with/ }).click();
  };
  await openForm(story);
  await interrupt('by admin');
  t.equal(await field(page, 'Body').inputValue(), 'newer');
  await interrupt('by ann');
  t.equal(await field(page, 'Body').inputValue(), 'by ann');

  const opened = context.waitForEvent('page');
  await interrupt('token=sesame');
  const other = await opened;
  await field(other, 'Body').fill('in another tab');
  // Headless pages never lose the focus.
  await page.evaluate("dispatchEvent(new Event('focus'))");
  t.equal(await field(page, 'Body').inputValue(), 'token=sesame');
  t.notMatch(await stored(page), /sesame/);
  await button(page, /ann/).click();
  await button(page, 'Log out').click();
  await page.getByText('You are logged out').waitFor();
  t.same(asked, ['confirm']);
  for (const tab of [page, other])
    await until('no drafts', async () => !(await stored(tab)).includes('drafts'));
}
