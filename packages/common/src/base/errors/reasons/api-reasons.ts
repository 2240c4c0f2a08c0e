/** Errors of requests to the controller's API, by the name of their cause. */
export const apiReasons = {
  /** No operation has this name. `operations.list` returns all of them. */
  'operation-unknown': 'not_found',
  /** This operation returns a stream. Use `Watch` instead of `Call`. */
  'operation-is-a-stream': 'invalid_input',
  /** This operation returns one response. Use `Call` instead of `Watch`. */
  'operation-is-no-stream': 'invalid_input',
  /** The operation requires a higher role than yours. */
  'role-insufficient': 'permission_denied',
  /** The request touches something outside your [scope](docs/guides/people.md#roles-and-scopes). */
  'outside-scope': 'permission_denied',
  /** The operation needs a user's account. API tokens and `admin-credentials.json` have none. */
  'people-only': 'permission_denied',
  /** The client certificate contains no role. */
  'certificate-without-role': 'permission_denied',
  /** A node's certificate can't be used for the API. */
  'node-not-an-operator': 'permission_denied',
  /** One controller can't reach another. Check that it runs, and its gRPC port. */
  'controller-unreachable': 'unavailable',
  /** Only the cluster's own controllers may make this call. */
  'controllers-only': 'permission_denied',
  /** No leader answered in time. Nothing was changed. */
  'leader-unavailable': 'unavailable',
  /** The leader stopped answering during a read or a stream. Repeat the request. */
  'leader-changed': 'unavailable',
  /** The leader failed during a change. Check whether it was made before you repeat it. */
  'change-outcome-unknown': 'unavailable',
  /** The controller didn't answer a change in time, but may have committed it, or still do so. Check before you repeat it. */
  'change-timeout': 'deadline_exceeded',
  /** An idempotency key must have 1 to 255 printable ASCII characters. */
  'idempotency-key-invalid': 'invalid_input',
  /** The [key](docs/reference/api.md#safe-retries) was used with another operation, input or rights. */
  'idempotency-key-reused': 'invalid_input',
  /** The first request with this key may have made the change. Check, then use a new key. */
  'idempotency-outcome-unknown': 'failed_precondition',
  /** The first request with this key succeeded, but its answer was too large to keep. */
  'idempotency-answer-not-kept': 'already_exists',
  /** Your keys and answers of the last 24 hours fill 4 MiB. Wait until older ones expire. */
  'idempotency-keys-too-many': 'resource_exhausted',
  /** The API has no such method and path. */
  'route-unknown': 'not_found',
  /** The request isn't valid HTTP. */
  'request-malformed': 'invalid_input',
  /** The input of a gRPC call isn't valid JSON. */
  'request-not-json': 'invalid_input',
  /** The request's body must be a JSON object. */
  'body-not-an-object': 'invalid_input',
  /** The request's body exceeds the size limit. */
  'body-too-large': 'invalid_input',
  /** The request's content type must be JSON. */
  'content-type-unsupported': 'invalid_input',
  /** The input doesn't fit the operation. The field `problems` lists each mistake. */
  'input-invalid': 'invalid_input',
  /** The token's lifetime is too short or too long. The message has the limits. */
  'token-ttl-out-of-range': 'invalid_input',
  /** The API token is incomplete, was altered, or is another kind of token. */
  'api-token-malformed': 'unauthenticated',
  /** The API token belongs to another cluster. Check the controller's address. */
  'api-token-foreign': 'unauthenticated',
  /** The API token was revoked, or replaced by a rotation. */
  'api-token-revoked': 'unauthenticated',
  /** The API token has expired. An admin can renew it with `shoal api-token rotate`. */
  'api-token-expired': 'unauthenticated',
  /** The API token's admin was removed, demoted or disabled, or a backup was restored. An admin can rotate or resume it. */
  'api-token-suspended': 'unauthenticated',
  /** An API token can't create, rotate or resume API tokens. Log in as a user. */
  'api-token-needs-person': 'permission_denied',
  /** An API token with this name already exists. */
  'api-token-exists': 'conflict',
  /** No API token has this name. See `shoal api-token ls`. */
  'api-token-unknown': 'not_found',
  /** A setting under `http` in `controller.yaml` is invalid. */
  'http-setting-invalid': 'invalid_input',
  /** `since` is later than `until`. */
  'time-range-reversed': 'invalid_input',
  /** The request must have either `archive` or `files`. */
  'blueprint-content-ambiguous': 'invalid_input',
} as const;
