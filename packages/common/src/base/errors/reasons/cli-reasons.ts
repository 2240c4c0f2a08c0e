/** Causes of errors in the command line. */
export const cliReasons = {
  'argument-invalid': 'invalid_input',
  /** another flag needs it */
  'argument-missing': 'invalid_input',
  /** the hint names the right one */
  'command-unknown': 'invalid_input',
  'time-invalid': 'invalid_input',
  'file-exists': 'already_exists',
  'file-unwritable': 'failed_precondition',
  'service-exists': 'already_exists',
  'spec-unreadable': 'invalid_input',
  'secret-file-unreadable': 'invalid_input',
  /** typed twice */
  'secret-values-differ': 'invalid_input',
  /** by a node, which keeps the version it had */
  'certificate-refused': 'step_failed',
  /** by a service, which keeps the keys it had */
  'signing-key-refused': 'step_failed',
  /** `--use-in` can't change the spec */
  'certificate-no-place': 'failed_precondition',
  /** no terminal; use `--yes` */
  'confirmation-impossible': 'invalid_input',
  cancelled: 'failed_precondition',
  'blueprint-name-invalid': 'invalid_input',
  'credentials-not-found': 'not_found',
  'credentials-unreadable': 'permission_denied',
  'credentials-invalid': 'invalid_input',
  /** There is no context with this name. See `shoal context ls`. */
  'context-unknown': 'not_found',
  /** The context with this name belongs to another cluster. */
  'context-taken': 'already_exists',
  /** `shoal login` can't verify the server. Use the command that the console shows. */
  'console-not-trusted': 'permission_denied',
  /** The file or folder is missing, empty or unreadable, or it changed meanwhile. */
  'upload-unreadable': 'invalid_input',
  /** Commit the reference from `shoal upload add`, or add `--pause-git`. */
  'deploy-git-followed': 'failed_precondition',
  /** The address given to `shoal login` isn't a console, or its controller is too old. */
  'console-not-found': 'not_found',
  'local-agent-unreachable': 'unavailable',
  /** The newest revision isn't the one that runs, or nothing ran before it. */
  'undo-impossible': 'failed_precondition',
  /** no such virtual host or route */
  'route-not-in-spec': 'not_found',
  'rollout-failed': 'step_failed',
  /** found by the watch after the rollout */
  'rollout-went-bad': 'step_failed',
  'rollout-aborted': 'conflict',
  'rollout-superseded': 'conflict',
  'adoption-output-unwritable': 'invalid_input',
  /** a node would refuse the change */
  'dry-run-refused': 'step_failed',
  /** the audit log failed its check */
  'audit-damaged': 'step_failed',
  /** a system update, upgrade or restart failed on a node */
  'maintenance-failed': 'step_failed',
  'maintenance-aborted': 'failed_precondition',
  /** the node still gets requests */
  'drain-incomplete': 'unavailable',
  'gossip-key-rotation-aborted': 'failed_precondition',
  /** the operation continues */
  'watch-interrupted': 'unavailable',
  /** something took too long */
  'wait-timeout': 'deadline_exceeded',
  /** not the trust list's */
  'license-vendor-mismatch': 'invalid_input',
  'signing-key-revoked': 'failed_precondition',
  'signing-key-untrusted': 'failed_precondition',
  'demo-process-ended': 'failed_precondition',
  'demo-not-ready': 'failed_precondition',
  'demo-not-running': 'failed_precondition',
} as const;
