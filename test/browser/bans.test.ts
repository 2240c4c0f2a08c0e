import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, logInFirst, runStory, type Story } from './story.js';

runStory('bans in the console', [['clients are banned, found and let in again', bans]], logInFirst);

async function bans(t: Test, { page, cluster }: Story): Promise<void> {
  const dialog = page.getByRole('dialog');
  await page.goto(`${cluster.url}/protection`);
  await page.getByText('Nobody is banned.').waitFor();
  await button(page, 'Ban clients…').click();
  await dialog.getByLabel('Addresses').fill('0.0.0.0/0');
  await dialog.getByRole('button', { name: 'Ban', exact: true }).click();
  await dialog.getByRole('alert').getByText('that would block every client').waitFor();
  await checkLooks(t, page, 'ban-add');
  await dialog.getByLabel('Addresses').fill('192.0.2.0/24, 2001:db8::7');
  await dialog.getByLabel('Reason').fill('<b>scanner</b>');
  await dialog.getByRole('button', { name: 'Ban', exact: true }).click();
  await page.getByRole('row', { name: /^192.0.2.0\/24 .* <b>scanner<\/b>/ }).waitFor();
  await checkLooks(t, page, 'bans');
  await page.getByRole('searchbox').fill('192.0.2.77');
  await page.getByRole('searchbox').press('Enter');
  await page.getByRole('row', { name: /^2001:db8::7/ }).waitFor({ state: 'detached' });
  await button(page, 'Remove 192.0.2.0/24').click();
  await dialog.getByRole('button', { name: 'Remove' }).click();
  await page.getByText('192.0.2.77 isn’t banned.').waitFor();
}
