/** How something that a step needs ended: output of a program, an error code, or an HTTP status. */
export interface FailureCause {
  /** Output of the program. */
  readonly text?: string;
  /** The program took too long and was terminated. */
  readonly timedOut?: boolean;
  /** Code of a system, DNS or TLS error: `ECONNREFUSED`. */
  readonly code?: string;
  /** HTTP status. */
  readonly status?: number;
}

/**
 * Another process uses apt, dpkg or debconf. Checked first, because what dpkg prints afterwards is a
 * consequence.
 */
const locked =
  /Could not get lock|Unable to (acquire|lock)|(lock was|is) locked by another process|config\.dat is locked/;

/** Problems that somebody has to fix, even if a network error appears next to them. */
const lasting = new RegExp(
  [
    'error processing (package|archive)',
    'Hash Sum mismatch',
    'Certificate verification failed',
    'certificate is (NOT trusted|expired)',
    'NO_PUBKEY',
    "is not signed|isn't valid, got",
    'No space left on device|have enough free space',
    'unmet dependencies|held broken packages',
    '^ *(E: Failed to fetch \\S+ +)?4(0[0-79]|1\\d|51) ',
  ].join('|'),
  'm',
);

/** apt can't reach a server, or the server has a temporary problem. */
const away = new RegExp(
  [
    'Temporary failure resolving|Something wicked happened resolving|System error resolving',
    'Could not connect|Unable to connect|Cannot initiate the connection',
    'Connection (timed out|failed|refused|reset)|Connection timeout',
    'Network is unreachable|No route to host',
    'Cannot assign requested address|No buffer space available',
    'Error reading from server|Remote end closed connection|Undetermined Error',
    'Mirror sync in progress',
    // The host's clock is behind, as before its first synchronization.
    'is not valid yet',
    '^ *(E: Failed to fetch \\S+ +)?(408|429|5\\d\\d) ',
  ].join('|'),
  'm',
);

/** apt has started to change packages. */
const changing = /^(Preparing to unpack|Unpacking|Setting up) /m;

/**
 * The same for Node.js. A full connection table gives EPERM. ENOTFOUND is missing, because it is a definite
 * answer: no such name.
 */
const awayCodes: ReadonlySet<string> = new Set([
  'EAI_AGAIN',
  'ECONNREFUSED',
  'ECONNRESET',
  'ECONNABORTED',
  'EPIPE',
  'ETIMEDOUT',
  'ENETUNREACH',
  'ENETDOWN',
  'EHOSTUNREACH',
  'EHOSTDOWN',
  'EADDRNOTAVAIL',
  'ENOBUFS',
  'EPERM',
  'EMFILE',
  'ENFILE',
  'CERT_NOT_YET_VALID',
]);

/**
 * Whether the cause is temporary: a lock, the network, DNS, or a server that is overloaded or being updated.
 */
export function isTransient({ text = '', timedOut = false, code, status }: FailureCause): boolean {
  if (status !== undefined) return status === 408 || status === 429 || status >= 500;
  if (code !== undefined) return awayCodes.has(code);
  if (locked.test(text)) return true;
  if (lasting.test(text)) return false;
  return away.test(text) || (timedOut && !changing.test(text));
}
