/**
 * Searching logs, as the command and the console share it (`@shoal/common/log-search`). This module only imports
 * what works in browsers.
 */

export * from './frequent-values.js';
export * from './log-view.js';
export * from './pages.js';
export * from './search-text.js';
export * from './sought.js';
export * from './surroundings.js';
