// What a test file in a shared process gets when it imports `tap`.
import type { Test } from 'tap';

export let t: Test;
export let test: Test['test'];
export { t as default };

/** Makes this test the root for the next file. */
export function beginFile(root: Test): void {
  t = root;
  test = root.test;
}
