/** Errors of requests to the controller's API, by the name of their cause. */
export const apiReasons = {
  'operation-unknown': 'not_found',
  /** called without one */
  'operation-is-a-stream': 'invalid_input',
  /** called as one */
  'operation-is-no-stream': 'invalid_input',
  'role-insufficient': 'permission_denied',
  /** the message names what is outside your [scope](docs/guides/people.md#roles-and-scopes) */
  'outside-scope': 'permission_denied',
  /** API tokens and `admin-credentials.json` have no account */
  'people-only': 'permission_denied',
  'certificate-without-role': 'permission_denied',
  /** a node's certificate was used */
  'node-not-an-operator': 'permission_denied',
  /** a controller doesn't answer another one */
  'controller-unreachable': 'unavailable',
  /** the caller isn't a controller in the roster */
  'controllers-only': 'permission_denied',
  /** no leader answered in time; nothing was changed */
  'leader-unavailable': 'unavailable',
  /** a read or stream ended with its leader; repeat it */
  'leader-changed': 'unavailable',
  /** the leader failed during a change; check before you repeat it */
  'change-outcome-unknown': 'unavailable',
  /** 1 to 255 printable ASCII characters */
  'idempotency-key-invalid': 'invalid_input',
  /** with another operation, input or rights; use a [new key](docs/reference/api.md#safe-retries) */
  'idempotency-key-reused': 'invalid_input',
  /** the first request may have made the change; check, then use a new key */
  'idempotency-outcome-unknown': 'failed_precondition',
  /** the first request succeeded, but its answer was too large to keep */
  'idempotency-answer-not-kept': 'already_exists',
  /** the caller's keys and answers of 24 hours fill 4 MiB */
  'idempotency-keys-too-many': 'resource_exhausted',
  'route-unknown': 'not_found',
  /** invalid HTTP */
  'request-malformed': 'invalid_input',
  /** gRPC input */
  'request-not-json': 'invalid_input',
  /** must be a JSON object */
  'body-not-an-object': 'invalid_input',
  'body-too-large': 'invalid_input',
  /** must be JSON */
  'content-type-unsupported': 'invalid_input',
  /** see `problems` */
  'input-invalid': 'invalid_input',
  /** 1 minute to 30 days */
  'token-ttl-out-of-range': 'invalid_input',
  /** incomplete, altered, or another kind of token */
  'api-token-malformed': 'unauthenticated',
  /** from another cluster */
  'api-token-foreign': 'unauthenticated',
  /** or replaced by a rotation */
  'api-token-revoked': 'unauthenticated',
  'api-token-expired': 'unauthenticated',
  /** tokens can't create or rotate tokens */
  'api-token-needs-person': 'permission_denied',
  'api-token-exists': 'conflict',
  /** no token has this name */
  'api-token-unknown': 'not_found',
  /** in `controller.yaml` */
  'http-setting-invalid': 'invalid_input',
  /** `since` is after `until` */
  'time-range-reversed': 'invalid_input',
  /** needs either `archive` or `files` */
  'blueprint-content-ambiguous': 'invalid_input',
} as const;
