import { needs } from '@shoal/common/testing/needs';
import { startSshd } from '@shoal/hosts/testing/ssh/sshd';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, heading, logInFirst, row, runStory, type Story, section } from './story.js';

runStory(
  'adding hosts in the console',
  [
    ['the form works by keyboard, reads lists, and survives a reload', fillForm],
    ['a host that refuses the key shows the remedy', refusedKey],
  ],
  logInFirst,
);

const field = ({ page }: Story, host: number, label: string) =>
  page.getByRole('group', { name: `Host ${host}`, exact: true }).getByLabel(label, { exact: true });

async function fillForm(t: Test, story: Story): Promise<void> {
  const { page } = story;
  const dialog = page.getByRole('dialog');
  await section(page, 'Add hosts').press('Enter');
  await page.locator('h1:focus', { hasText: 'Add hosts' }).waitFor();
  for (const text of ['web-1', 'not an address', 'ops', '2222', 'berlin']) {
    await page.keyboard.press('Tab');
    await page.keyboard.type(text);
  }
  await button(page, 'Add a row').press('Enter');
  await page.keyboard.type('web-2');
  t.same(
    [await field(story, 2, 'Name').inputValue(), await field(story, 2, 'Location').inputValue()],
    ['web-2', 'berlin'],
  );

  await button(page, 'Import a list…').click();
  const upload = async (text: string) => {
    const file = { name: 'hosts.csv', mimeType: 'text/csv', buffer: Buffer.from(text) };
    await dialog.getByLabel('Or choose a file').setInputFiles(file);
    await dialog.getByRole('button', { name: 'Import' }).click();
  };
  await upload('name,port\nweb-3,ssh\n');
  t.match(await dialog.getByRole('alert').textContent(), /hosts\.csv.*2.*port/i);
  await checkLooks(t, page, 'addition-list');
  await upload('\ufeffNew servers;;\r\nName;Address;Port;Rack\r\nweb-3;127.0.0.3;22;7\r\n');
  await page.getByText('hosts.csv: ignored columns: Rack').waitFor();
  await field(story, 3, 'Name').waitFor();
  await page.reload();
  t.equal(await field(story, 3, 'Address').inputValue(), '127.0.0.3');
  await field(story, 1, 'Name').press('Enter');
  await page.getByText(/^Host 1: address: expected/).waitFor();
  await checkLooks(t, page, 'addition-form');
  for (const host of [3, 2]) await button(page, `Remove host ${host}`).press('Enter');
}

async function refusedKey(t: Test, story: Story): Promise<void> {
  const skip = needs('sshd');
  if (skip) return void t.pass('logging in', { skip });
  const { page } = story;
  const { target, fingerprint } = await startSshd(t);
  await field(story, 1, 'Address').fill(target.host);
  await field(story, 1, 'Port').fill(String(target.port));
  await button(page, 'Continue').click();
  const tick = page.getByRole('checkbox', { name: `web-1 ${fingerprint}` });
  await page.getByText('Waiting for you').waitFor();
  t.same([await tick.isChecked(), await button(page, 'Confirm and check').isEnabled()], [false, false]);
  await checkLooks(t, page, 'addition-keys');
  await tick.press('Space');
  await button(page, 'Confirm and check').press('Enter');
  await row(page, 'web-1').getByText('Run the command that allows the key').waitFor();
  t.equal(await page.locator(':focus').textContent(), 'Check again');

  await button(page, 'Cancel addition…').click();
  await button(page, 'Stop and delete the key').click();
  await page.getByText('The controller has deleted the private key').waitFor();
  await checkLooks(t, page, 'addition-key-left');
  await button(page, 'Start again with 1 host').click();
  t.equal(await field(story, 1, 'Port').inputValue(), String(target.port));
  await section(page, 'Addition 1').click();
  await heading(page, 'Addition 1').waitFor();
}
