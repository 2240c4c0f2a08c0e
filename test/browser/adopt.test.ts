import type { AdoptionPlan } from '@shoal/common';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { runStory, type Story, serve, spec } from './story.js';

runStory(
  'the console adopts what runs on a node',
  [['a proposal is shown, and only committed when confirmed', adopt]],
  (story) => serve(story, ['node-1'], spec('ahoy')),
);

/** These agents have no systemd, so the proposal is made up. The lab adopts real programs. */
const plan: AdoptionPlan = {
  node: 'node-1',
  programs: [
    {
      program: 'nginx',
      unit: 'nginx.service',
      service: 'nginx',
      joins: false,
      files: ['/etc/nginx/nginx.conf'],
      secrets: [],
    },
  ],
  basedOn: 1,
  spec: '',
  specHash: 'ab12',
  text: '--- revision 1\n+++ proposal\n@@ -2,1 +2,3 @@\n services:\n+  nginx:\n+    blueprint: adopted-nginx\n',
  differences: ['nginx/run: take over nginx.service as it runs: no file changes, no reload, no restart'],
  warnings: ['/etc/nginx/nginx.conf changed after nginx.service loaded its configuration.'],
};

async function adopt(t: Test, { page }: Story): Promise<void> {
  const applied: unknown[] = [];
  await page.route('**/nodes/node-1/adoption/plan', (route) => route.fulfill({ json: plan }));
  await page.route('**/nodes/node-1/adoption/apply', (route) => {
    applied.push(route.request().postDataJSON());
    return route.fulfill({ json: { revision: 1, changed: true } });
  });
  await page.locator('tr[data-node="node-1"]').getByRole('link', { name: 'node-1', exact: true }).click();
  await page.getByRole('button', { name: 'Adopt…' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('blueprint: adopted-nginx').waitFor();
  await checkLooks(t, page, 'adopt');
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('button', { name: 'Adopt…' }).click();
  await dialog.getByLabel('Program').selectOption('nginx');
  await dialog.getByRole('button', { name: 'Adopt', exact: true }).click();
  await page.waitForURL('**/rollouts/1');
  t.same(applied, [{ program: 'nginx', specHash: 'ab12', reason: '' }]);
}
