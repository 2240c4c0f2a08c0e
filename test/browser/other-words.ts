import type { Page } from 'playwright-core';

/**
 * Runs in the page: replaces every text in the controller's responses and events that is meant for people.
 */
const replaceWords = `{
  const texts = new Set(['text', 'message', 'hint', 'advice']);
  const changed = (value, key) => {
    if (typeof value === 'string') return texts.has(key) ? 'Lorem ipsum' : value;
    if (Array.isArray(value)) return value.map((one) => changed(one, key));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, changed(one, name)]));
  };
  const { parse } = JSON;
  JSON.parse = (...args) => changed(parse(...args), '');
  const { json } = Response.prototype;
  Response.prototype.json = async function () { return changed(await json.call(this), ''); };
}`;

/**
 * Opens the same page with other texts from the controller, to check that nothing depends on their wording.
 */
export async function withOtherWords(page: Page, check: (other: Page) => Promise<void>): Promise<void> {
  const other = await page.context().newPage();
  try {
    await other.addInitScript(replaceWords);
    await other.goto(page.url());
    // The only such text may be in the closed list of warnings.
    await other.getByText('Lorem ipsum').first().waitFor({ state: 'attached' });
    await check(other);
  } finally {
    await other.close();
  }
}
