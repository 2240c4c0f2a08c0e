import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, logInFirst, runStory, type Story } from './story.js';

runStory('Consumers in the console', [['a key is created, rotated and revoked', lifeOfKey]], logInFirst);

async function lifeOfKey(t: Test, { page }: Story): Promise<void> {
  const dialog = page.getByRole('dialog');
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click();
  const shown = async () => (await dialog.getByLabel('API key').textContent()) ?? '';

  await goTo(page, 'Consumers');
  await button(page, 'Create a consumer…').click();
  await dialog.getByLabel('Name', { exact: true }).fill('partner <a>');
  await press('Create');
  await dialog.getByRole('alert').waitFor();
  await checkLooks(t, page, 'consumer-refused');
  await dialog.getByLabel('Name', { exact: true }).fill('partner-a');
  await press('Create');
  const first = await shown();
  await checkLooks(t, page, 'consumer-new');
  await press('Done');

  await button(page, /^Rotate partner-a/).click();
  await press('Rotate');
  const second = await shown();
  t.not(second, first);
  await press('Done');
  await page.getByText(/The old one ends/).waitFor();
  for (const key of [first, second]) t.notMatch(await page.content(), key);
  await checkLooks(t, page, 'consumers');

  await button(page, /^Revoke partner-a/).click();
  await press('Revoke');
  await page.getByText('There are no consumers yet').waitFor();
}
