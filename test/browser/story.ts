import type { RolloutView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import type { Page } from 'playwright-core';
import { type Test, test } from 'tap';
import { launchBrowser, openPage, type Watched } from './browser.js';
import { type ClusterOptions, type SmallCluster, startCluster } from './small-cluster.js';

/** The cluster and the page that all parts of a story share. */
export interface Story extends Watched {
  readonly cluster: SmallCluster;
}

/** A part of a story: its name and function. */
export type Part = readonly [string, (t: Test, story: Story) => Promise<void>];

/** The administrator's password. */
export const password = 'seven herrings in a row';

/** The nodes of a full cluster. */
export const names: readonly string[] = ['node-1', 'node-2', 'node-3'];

/**
 * A spec for all nodes with one service that returns `body`. `more` is appended to its parameters or to the
 * spec. Traffic isn't watched unless it says how.
 */
export const spec = (body: string, more = ''): string => `cluster: harbor
services:
  web:
    blueprint: gateway
    nodes: all
    params:
      port: 8080
      body: "${body}"
${more}${more.includes('rollout:') ? '' : 'rollout: { gate: { observe: 0s } }\n'}`;

/** The heading of the page. */
export const heading = (page: Page, name: string | RegExp): ReturnType<Page['getByRole']> =>
  page.getByRole('heading', { level: 1, name });

/** A link with exactly this text, for example in the navigation. */
export const section = (page: Page, name: string): ReturnType<Page['getByRole']> =>
  page.getByRole('link', { name, exact: true });

/** The sections of pages that the navigation shows in a second row. */
const sectionOf: Readonly<Record<string, string>> = {
  ...{ Apply: 'Changes', Revisions: 'Changes', Git: 'Changes' },
  ...{ 'Join tokens': 'Settings', 'API tokens': 'Settings', Consumers: 'Settings' },
  ...{ Blueprints: 'Settings', Secrets: 'Settings', Certificates: 'Settings', License: 'Settings' },
};

/** Opens a page through the navigation. */
export async function goTo(page: Page, name: string): Promise<void> {
  const group = sectionOf[name];
  const header = page.getByRole('banner');
  if (group === undefined) return header.getByRole('link', { name, exact: true }).click();
  await header.getByRole('link', { name: group, exact: true }).click();
  await page.getByRole('navigation', { name: group }).getByRole('link', { name, exact: true }).click();
}

/** A button. */
export const button = (page: Page, name: string | RegExp): ReturnType<Page['getByRole']> =>
  page.getByRole('button', { name });

/** The row of a node on the nodes page. */
export const row = (page: Page, node: string): ReturnType<Page['locator']> =>
  page.locator(`tr[data-node="${node}"]`);

/** Runs a story with its own browser and cluster. Each part continues where the previous one ended. */
export function runStory(
  title: string,
  parts: readonly Part[],
  begin: (story: Story) => Promise<void> = async () => {},
  options: ClusterOptions = {},
): void {
  test(title, { skip: needs('chromium') }, async (t) => {
    const cluster = await startCluster(t, options);
    const watched = await openPage(await launchBrowser(t));
    const story: Story = { ...watched, cluster };
    await begin(story);
    for (const [name, part] of parts) {
      await t.test(name, (sub) => part(sub, story));
      if (t.passing()) continue;
      t.comment(await story.page.locator('body').innerText());
      return;
    }
    t.same(watched.problems, [], 'the browser reports no problems');
  });
}

/** Sends a request to the API with the session of the page. */
export async function post<T>({ context, cluster }: Story, path: string, data: object): Promise<T> {
  const headers = { 'x-shoal-csrf': '1' };
  const response = await context.request.post(`${cluster.url}/api/v1${path}`, { headers, data });
  if (!response.ok()) throw new Error(await response.text());
  return (await response.json()) as T;
}

/** Applies a spec and waits until its rollout has succeeded. A later change would otherwise take its place. */
export async function rollOut(
  story: Story,
  change: { readonly spec: string; readonly reason?: string },
): Promise<void> {
  await post(story, '/spec/apply', change);
  await until(
    'the rollout to succeed',
    async () => {
      const response = await story.context.request.get(`${story.cluster.url}/api/v1/rollout`);
      return ((await response.json()) as Partial<RolloutView>).status === 'succeeded';
    },
    { intervalMs: 200 },
  );
}

/** Creates the administrator. Afterwards the page shows how nodes join. */
export async function logInFirst({ page, cluster }: Story): Promise<void> {
  await page.goto(cluster.firstRunUrl);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await button(page, 'Create administrator').click();
  await page.getByText('No nodes have joined yet').waitFor();
}

/** Creates the administrator, lets nodes join, and applies a spec. */
export async function serve(story: Story, nodes: readonly string[], text: string): Promise<void> {
  const { page, cluster } = story;
  await logInFirst(story);
  await goTo(page, 'Nodes');
  const { token } = await post<{ token: string }>(story, '/tokens', { uses: nodes.length });
  for (const name of nodes) await cluster.join(name, token);
  for (const name of nodes) await row(page, name).getByText('connected').waitFor();
  await rollOut(story, { spec: text });
  for (const name of nodes)
    await row(page, name).locator('.cell-services').getByText('healthy').first().waitFor();
}
