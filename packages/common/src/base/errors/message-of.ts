/**
 * The message of any thrown value; never empty. When all addresses of a host name fail, Node.js throws an
 * AggregateError without a message, so the messages of its errors are joined.
 */
export function messageOf(thrown: unknown): string {
  if (thrown instanceof AggregateError && thrown.message === '' && thrown.errors.length > 0) {
    return [...new Set(thrown.errors.map(messageOf))].join('; ');
  }
  if (thrown instanceof Error) return thrown.message || codeOf(thrown) || thrown.name;
  return thrown === undefined || thrown === null || thrown === '' ? 'unknown error' : String(thrown);
}

function codeOf({ code }: NodeJS.ErrnoException): string {
  return code ?? '';
}
