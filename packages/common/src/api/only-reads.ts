/** Whether an operation's name shows that it changes nothing, so that it can be repeated. */
export function onlyReads(operation: string): boolean {
  return /\.(get|list|search|query|diff|edit|plan|status)$/.test(operation);
}
