import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, logInFirst, runStory, type Story } from './story.js';

runStory('API tokens in the console', [['a token is created, rotated and revoked', lifeOfToken]], logInFirst);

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
  await dialog.getByRole('alert').waitFor();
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
