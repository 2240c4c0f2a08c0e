import { type ErrorReason, messageOf, plainText, ShoalError } from '@shoal/common';

/** The fields of the errors of `openid-client`. */
interface LibraryError {
  readonly cause?: unknown;
  readonly status?: number;
  /** The provider's OAuth error code. */
  readonly error?: string;
  readonly error_description?: string;
}

function describe(thrown: unknown): string {
  const { cause, status, error, error_description: description } = thrown as LibraryError;
  if (error !== undefined) return description === undefined ? error : `${error} (${description})`;
  if (status !== undefined) return `the provider answered ${status}`;
  if (cause instanceof Response) return `${messageOf(thrown)} (${cause.status})`;
  // A syntax error quotes the answer, which may contain tokens.
  return cause instanceof Error && !(cause instanceof SyntaxError) ? describe(cause) : messageOf(thrown);
}

/** An error of the OpenID libraries as one line that starts with `what`. Its causes are dropped: they hold tokens. */
export function providerError(thrown: unknown, reason: ErrorReason, what: string): ShoalError {
  const own = [thrown, (thrown as LibraryError).cause].find((error) => ShoalError.is(error));
  if (own !== undefined) return ShoalError.from(own);
  return new ShoalError(reason, `${what}: ${plainText(describe(thrown))}`);
}

/** The provider finds the requests too frequent. */
export class RateLimited extends ShoalError {
  constructor(origin: string) {
    super('sso-unavailable', `${origin}: the server answered 429`);
  }
}

/** Dex answers like this both for a person who was removed and for a fault of its directory. */
export class UnclearRefusal extends ShoalError {
  constructor(origin: string) {
    super('sso-unavailable', `${origin}: the server answered 500 (invalid_request)`);
  }
}

/** The standard says `invalid_grant` for a login that has ended. Some providers use the others. */
const endings = [
  'invalid_grant',
  'invalid_request',
  'invalid_token',
  'access_denied',
  'interaction_required',
];

/** An error of a request for tokens. Its reason is `sso-denied` if the provider refuses the person. */
export function tokenError(thrown: unknown): ShoalError {
  const { error, status, error_description: description } = thrown as LibraryError;
  // Entra ID throttles with invalid_grant.
  if (/^AADSTS50196\b/.test(description ?? ''))
    return providerError(
      thrown,
      'sso-unavailable',
      'The provider finds the requests too frequent; raise sso.checkEvery',
    );
  if (endings.includes(error ?? ''))
    return providerError(thrown, 'sso-denied', 'The provider refused the login');
  if (error === undefined && status !== 401) {
    return providerError(thrown, 'sso-token-invalid', "The provider's answer is invalid");
  }
  const what = 'The provider refused the client; check sso.clientId, clientSecretFile, clientAuth and scopes';
  return providerError(thrown, 'sso-misconfigured', what);
}
