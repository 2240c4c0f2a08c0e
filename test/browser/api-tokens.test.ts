import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, logInFirst, password, post, runStory, type Story } from './story.js';

runStory(
  'API tokens in the console',
  [
    ['a token is created, rotated and revoked', lifeOfToken],
    ['the token of a removed admin is suspended until it is resumed', tokenOfFormerAdmin],
  ],
  logInFirst,
);

async function lifeOfToken(t: Test, { page, cluster }: Story): Promise<void> {
  const dialog = page.getByRole('dialog');
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click();
  const shown = () => dialog.getByText(/^shoal_api_/).textContent();
  const statusWith = async (token: string | null) =>
    (await fetch(`${cluster.url}/api/v1/whoami`, { headers: { authorization: `Bearer ${token}` } })).status;

  await goTo(page, 'API tokens');
  await button(page, 'Create API token…').click();
  await dialog.getByLabel('Name', { exact: true }).fill('Deploy shop');
  await dialog.getByLabel('Role').selectOption('operator');
  await dialog.getByLabel('Blueprints').fill('shop, cart');
  await press('Create');
  await dialog.getByRole('alert').getByText('Check the field “Name”').waitFor();
  await checkLooks(t, page, 'api-token-refused');
  await dialog.getByLabel('Name', { exact: true }).fill('deploy-shop');
  await press('Create');
  const first = await shown();
  t.equal(await statusWith(first), 200);
  await checkLooks(t, page, 'api-token-new');
  await press('Done');

  await button(page, /^Rotate deploy-shop/).click();
  await press('Rotate');
  const second = await shown();
  t.same([await statusWith(first), await statusWith(second)], [200, 200]);
  await press('Done');
  await page.getByText(/Old value: .* from 127\./).waitFor();
  t.match(await page.getByRole('table').textContent(), /operator with blueprints (shop, cart|cart, shop)/);
  t.notMatch(await page.content(), 'shoal_api_');
  await checkLooks(t, page, 'api-tokens');

  await button(page, /^Revoke deploy-shop/).click();
  await press('Revoke');
  await page.getByText('No API tokens yet').waitFor();
  t.same([await statusWith(first), await statusWith(second)], [401, 401]);
}

async function tokenOfFormerAdmin(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const { url } = await post<{ url: string }>(story, '/users', { name: 'maria', role: 'admin' });
  const send = (path: string, body: object, cookie = '') =>
    fetch(`${cluster.url}/api/v1${path}`, {
      method: 'POST',
      headers: { cookie, 'content-type': 'application/json', 'x-shoal-csrf': '1' },
      body: JSON.stringify(body),
    });
  await send('/invitation', { token: new URL(url).hash.slice(1), password });
  const login = await send('/login', { name: 'maria', password });
  const cookie = login.headers.getSetCookie()[0]?.split(';')[0];
  const { token } = (await (await send('/api-tokens', { name: 'ci', role: 'viewer' }, cookie)).json()) as {
    token: string;
  };
  const status = async () =>
    (await fetch(`${cluster.url}/api/v1/whoami`, { headers: { authorization: `Bearer ${token}` } })).status;
  t.equal(await status(), 200);
  await post(story, '/users/maria/remove', {});
  t.equal(await status(), 401);

  await page.reload();
  await page.getByRole('table').getByText('suspended').waitFor();
  await checkLooks(t, page, 'api-token-suspended');
  await button(page, /^Resume ci/).click();
  await checkLooks(t, page, 'api-token-resume');
  await page.getByRole('dialog').getByRole('button', { name: 'Resume', exact: true }).click();
  await page.getByRole('table').getByText('active').waitFor();
  t.equal(await status(), 200);
}
