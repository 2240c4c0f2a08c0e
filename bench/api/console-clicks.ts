import type { Locator, Page } from 'playwright-core';

/** A click, and the CSS selector of what it brings. */
export interface Click {
  readonly name: string;
  readonly on: (page: Page) => Locator;
  readonly shows: string;
  /** The target for the content, ms. Default: 100. */
  readonly aim?: number;
}

/** Milliseconds from a click to the next picture, and to the first one with what it brings. */
export interface Delays {
  readonly answer: number;
  readonly content: number;
}

const link = (name: string) => (page: Page) =>
  page.locator('main').getByRole('link', { name, exact: true }).first();
const section = (name: string) => (page: Page) =>
  page.getByRole('banner').getByRole('link', { name, exact: true });
const services = { on: section('Services'), shows: 'main a[href="/services/web-1"]' };
const catalog = { on: link('Add a service'), shows: '[aria-label="Blueprints"] li' };

/** A tour that ends where it starts. Clicks without a name only lead to the next one. */
export const tour: readonly Click[] = [
  { name: 'Nodes', on: section('Nodes'), shows: 'tr[data-node="node-1"]' },
  { name: 'a node', on: link('node-1'), shows: '[aria-label="Facts"]' },
  { name: 'Changes', on: section('Changes'), shows: 'main a[href$="s/1"]' },
  { name: 'Logs', on: section('Logs'), shows: '.log-search' },
  { name: 'Events', on: section('Events'), shows: 'main time' },
  { name: 'Settings', on: section('Settings'), shows: 'main a[href^="/blueprints/nginx"]' },
  { name: 'Services', ...services },
  { name: 'a service on 500 nodes', on: link('web-0'), shows: '#members' },
  { name: '', ...services },
  { name: 'a service on 10 nodes', on: link('web-1'), shows: '#members' },
  { name: 'its form', on: link('Change settings'), shows: '.node-choices' },
  {
    name: 'a node in the picker',
    on: (page) => page.getByLabel('node-1', { exact: true }),
    shows: '.node-choices > :first-child input:checked',
  },
  { name: '', ...services },
  { name: 'the catalog', ...catalog },
  { name: 'the form of haproxy', on: link('haproxy'), shows: '.service-form' },
  { name: '', ...services },
  { name: '', ...catalog },
  { name: 'a recipe with a node picker', on: link('Application with a database'), shows: '.node-choices' },
  // The console keeps no map between pages, so this includes the request, the grouping and the layout.
  { name: 'the map', on: section('Activity'), shows: '.map-canvas:has(.database) .map-label b', aim: 200 },
];

/** Runs in the page. A message that is posted in a frame's callback arrives after that frame is painted. */
const watchClick = (shows: string) => `void (window.delays = new Promise((resolve, reject) => {
  const painted = () => new Promise((done) => requestAnimationFrame(() => {
    const isShown = document.querySelector(${JSON.stringify(shows)}) !== null;
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => done({ isShown, at: performance.now() });
    port2.postMessage(0);
  }));
  addEventListener('click', async ({ timeStamp }) => {
    const first = await painted();
    let last = first;
    while (!last.isShown && last.at - timeStamp < 10000) last = await painted();
    if (last.isShown) resolve({ answer: first.at - timeStamp, content: last.at - timeStamp });
    else reject(new Error(${JSON.stringify(`The page doesn't show ${shows}`)}));
  }, { capture: true, once: true });
}))`;

/** Clicks with the mouse. The page's own clock measures, so the remote control's work doesn't count. */
export async function measureClick(page: Page, { on, shows }: Click): Promise<Delays> {
  await on(page).hover();
  await page.evaluate(watchClick(shows));
  await page.mouse.down();
  await page.mouse.up();
  return page.evaluate<Delays>('window.delays');
}
