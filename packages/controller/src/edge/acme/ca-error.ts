import { type ErrorReason, escapeInvisible, lengthOfTime, messageOf, ShoalError } from '@shoal/common';

/** An error document of a CA (RFC 8555, section 6.7). */
export interface CaProblem {
  readonly type?: unknown;
  readonly detail?: unknown;
  readonly subproblems?: unknown;
}

/** A failure that the CA answered with. */
export class CaError extends ShoalError {
  /** The last part of the ACME error type, such as `badNonce`; empty if there is none. */
  readonly type: string;
  readonly httpStatus: number;
  /** How long the CA asks to wait; 0 if it doesn't. */
  readonly retryAfterMs: number;

  constructor(
    reason: ErrorReason,
    message: string,
    {
      hint,
      type,
      status,
      retryAfterMs,
    }: { hint: string; type: string; status: number; retryAfterMs: number },
  ) {
    super(reason, message, { hint });
    this.type = type;
    this.httpStatus = status;
    this.retryAfterMs = retryAfterMs;
  }
}

const hints: ReadonlyMap<string, string> = new Map([
  ['rejectedIdentifier', 'Leave that name out, or use another CA.'],
  ['invalidContact', 'Check the email address (--email).'],
  ['caa', "Allow this CA in the domain's CAA records."],
]);

/** Makes a text from outside safe to show: one line of limited length. */
export function foreignText(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return escapeInvisible(line.length > 500 ? `${line.slice(0, 500)}…` : line);
}

/** The last part of a problem's type; empty if there is none. */
function typeOf(problem: CaProblem | undefined): string {
  return /^urn:ietf:params:acme:error:(\w+)$/.exec(String(problem?.type))?.[1] ?? '';
}

/** What the CA wrote about a problem and its parts; empty if nothing. */
export function detailOf(problem: CaProblem | undefined): string {
  const parts: CaProblem[] = Array.isArray(problem?.subproblems) ? problem.subproblems : [];
  const details = [problem, ...parts].map((part) => part?.detail).filter((text) => typeof text === 'string');
  return foreignText(details.join('; '));
}

/** The error for an answer that isn't a success. `ca`: its host. */
export function answerError(
  ca: string,
  status: number,
  problem: CaProblem | undefined,
  retryAfterMs: number,
): CaError {
  const type = typeOf(problem);
  const detail = detailOf(problem);
  const answer = `(HTTP ${status})${detail === '' ? '' : `: ${detail}`}`;
  const wait = retryAfterMs > 0 ? `The CA asks to wait ${lengthOfTime(retryAfterMs)}.` : 'Try again later.';
  const error = (reason: ErrorReason, what: string, hint: string) =>
    new CaError(reason, `The CA at ${ca} ${what} ${answer}`, { hint, type, status, retryAfterMs });
  if (status === 429 || type === 'rateLimited') return error('acme-ca-limit', 'reports a rate limit', wait);
  if (status >= 500) return error('acme-ca-unavailable', 'has a server error', wait);
  if (status === 404 && type !== '') return error('acme-refused', "doesn't find what it was asked for", wait);
  const hint = type === '' ? "Check the URL of the CA's ACME directory (--directory)." : hints.get(type);
  return error(
    'acme-refused',
    'refused the request',
    hint ?? "Correct what the CA's message names, then retry.",
  );
}

/** The error for a request without an answer. */
export function connectionError(ca: string, thrown: unknown): ShoalError {
  const { code = '' } = thrown as NodeJS.ErrnoException;
  if (!/CERT|UNABLE_TO_VERIFY/.test(code)) {
    return new ShoalError('acme-ca-unavailable', `The CA at ${ca} can't be reached: ${messageOf(thrown)}`, {
      hint: "Check the directory's URL, and that the controller can connect to it.",
    });
  }
  return new ShoalError(
    'acme-ca-untrusted',
    `The TLS certificate of the CA at ${ca} isn't trusted: ${foreignText(messageOf(thrown))}`,
    {
      hint: /NOT_YET_VALID|EXPIRED/.test(code)
        ? "Check the controller's clock: date -u"
        : 'For a private CA, give its root certificate (--directory-ca FILE).',
    },
  );
}

/** The error for an answer that doesn't follow the protocol. */
export function invalidAnswer(what: string): ShoalError {
  return new ShoalError('acme-answer-invalid', `The CA's answer can't be used: ${what}`, {
    hint: "Check the URL of the CA's ACME directory (--directory). If it is right, report this to the CA.",
  });
}
