/** This module works in browsers (`@shoal/common/only-reads`). */

/** The last parts of the names of operations that change nothing. */
const reads: ReadonlySet<string> = new Set([
  ...['get', 'list', 'search', 'query', 'diff', 'edit', 'plan', 'status', 'preview', 'verify', 'download'],
  ...['check-drain', 'check-removal', 'list-defaults', 'list-updates', 'plan-update', 'balancers', 'report'],
  ...['ca', 'histogram', 'latest', 'output', 'patch', 'recipient', 'runs', 'sessions', 'setup', 'usage'],
  ...['list-incidents', 'list-silences'],
]);

/** Whether an operation's name shows that it changes nothing, so that it can be repeated. */
export function onlyReads(operation: string): boolean {
  return reads.has(operation.slice(operation.lastIndexOf('.') + 1));
}
