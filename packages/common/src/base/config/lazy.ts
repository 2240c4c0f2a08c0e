import { createRequire } from 'node:module';

/*
 * Loading ajv and yaml takes several megabytes and tens of milliseconds, and many processes never need them.
 * Both are CommonJS, so synchronous code can load them on first use. Both branches are needed: in a CommonJS
 * bundle, the bundler resolves the literal `require`; an ES module has none.
 */

let yaml: typeof import('yaml') | undefined;

/** The yaml library, loaded at first use. */
export function loadYaml(): typeof import('yaml') {
  yaml ??= typeof require === 'function' ? require('yaml') : createRequire(import.meta.url)('yaml');
  return yaml as typeof import('yaml');
}

/** Ajv for JSON Schema 2020-12, loaded at first use. */
export function loadAjv(): typeof import('ajv/dist/2020.js') {
  return typeof require === 'function'
    ? require('ajv/dist/2020.js')
    : createRequire(import.meta.url)('ajv/dist/2020.js');
}
