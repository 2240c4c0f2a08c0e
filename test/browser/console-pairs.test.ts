import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Spec } from '@shoal/common';
import { type Recipe, recipes } from '@shoal/common/recipes';
import type { Test } from 'tap';
import { parse } from 'yaml';
import { shoal } from '../demo.js';
import { checkLooks } from './looks.js';
import { apply, field, joinFakeHosts, review, uploadBuild } from './recipe-story.js';
import { logInFirst, type Part, runStory, type Story } from './story.js';

const files = { program: '#!/bin/sh\n', '.env': 'LOG_LEVEL=info\nSECRET_KEY=only-I-know-this\n' };

/** Answers only what has no default, and resolves with the planned spec. */
async function byConsole({ page, cluster }: Story, { id }: Recipe, name: string): Promise<string> {
  await page.goto(`${cluster.url}/catalog?recipe=${id}`);
  await field(page, 'Name').fill(name);
  await field(page, 'Host name').fill(` ${name}.Bücher.example `);
  if (id === 'api-gateway') {
    await field(page, 'Address of your API').fill(cluster.url);
    await field(page, 'First endpoint').fill('/users/{id}');
  } else if (id === 'application') {
    await uploadBuild(page, 'program', Buffer.from(files.program));
    await field(page, 'Variables').fill(files['.env']);
  }
  return review(page);
}

async function byInit(t: Test, { cluster }: Story, { id }: Recipe, name: string): Promise<string> {
  const cwd = t.testdir(files);
  const run = (...args: string[]) => shoal(cwd, '--credentials', cluster.credentialsFile, ...args);
  const settings = {
    'api-gateway': [`backend=${cluster.url}`, 'path=/users/{id}'],
    application: ['upload=program', 'environment=.env'],
  }[id];
  const written = await run('init', id, '--name', name, `host= ${name}.Bücher.example `, ...(settings ?? []));
  t.match(written, { code: 0, stdout: /It shares .*one-lb/ });
  t.notMatch(written.stderr, 'Correct this');
  t.match(await run('plan', 'cluster.yaml'), { code: 0, stdout: `+ services.${name}` });
  return readFile(join(cwd, 'cluster.yaml'), 'utf8');
}

const pair = (first: Recipe, second: Recipe): Part => [
  `then ${second.id}`,
  async (t, story) => {
    // A new service gets the newest upload for its name, and the application's would be no use to Keycloak.
    const name = second.id === 'application' ? 'two-app' : 'two';
    const spec = await byConsole(story, second, name);
    t.equal(await byInit(t, story, second, name), spec, 'the console and init plan the same spec');
    const { services }: Spec = parse(spec);
    const sites = ['one', name].map((one) => ({ hosts: [`${one}.xn--bcher-kva.example`] }));
    t.match(services['one-lb']?.params, { listenPort: 80, tlsPort: 443, sites });
    // Two Keycloaks on a node can't share one.
    const areKeycloaks = first === second && first.id === 'identity-cluster';
    const databases = Object.values(services).filter(({ blueprint }) => blueprint === 'postgresql');
    t.equal(databases.length, areKeycloaks ? 2 : first.needsNames || second.needsNames ? 1 : 0);
    if (first.id !== 'application') return;
    await story.page.getByRole('button', { name: 'Back to the form' }).click();
    await story.page.getByRole('region', { name: 'YAML' }).waitFor();
    await checkLooks(t, story.page, `second-${second.id}`);
  },
];

for (const first of recipes)
  runStory(
    `${first.id} is applied to three nodes`,
    recipes.map((second) => pair(first, second)),
    async (story) => {
      await logInFirst(story);
      await joinFakeHosts(story, 'hold');
      await byConsole(story, first, 'one');
      await apply(story.page);
    },
  );
