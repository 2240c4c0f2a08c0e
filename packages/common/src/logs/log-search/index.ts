/**
 * Searching logs, as the command and the console share it (`@shoal/common/log-search`). This module only imports
 * what works in browsers.
 */

export * from './context-lines.js';
export * from './frequent-values.js';
export * from './highlights.js';
export * from './log-view.js';
export * from './pages.js';
export * from './search-text.js';
