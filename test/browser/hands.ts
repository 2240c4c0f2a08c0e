import type { Locator } from 'playwright-core';

/** How a person operates the page. */
export interface Hands {
  press(control: Locator): Promise<void>;
  type(field: Locator, value: string): Promise<void>;
}

/** Adds what it does to `count`. A field takes a click too. */
export function mouse(count: { clicks: number; fields: number } = { clicks: 0, fields: 0 }): Hands {
  return {
    async press(control) {
      count.clicks += 1;
      await control.click();
    },
    async type(field, value) {
      count.fields += 1;
      await this.press(field);
      await field.fill(value);
    },
  };
}
