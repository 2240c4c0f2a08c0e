/** Causes of errors in the command line. */
export const cliReasons = {
  /** An argument or a flag has an invalid value. */
  'argument-invalid': 'invalid_input',
  /** A required argument is missing, or a flag needs another flag. */
  'argument-missing': 'invalid_input',
  /** There is no such command. The hint names the right one. */
  'command-unknown': 'invalid_input',
  /** The value is neither a time nor a duration such as `2h`. */
  'time-invalid': 'invalid_input',
  /** The output file already exists, and isn't overwritten. */
  'file-exists': 'already_exists',
  /** The output file can't be written. */
  'file-unwritable': 'failed_precondition',
  /** The spec already has a service with this name. */
  'service-exists': 'already_exists',
  /** The spec's file can't be read. */
  'spec-unreadable': 'invalid_input',
  /** The file with the secret's value can't be read. */
  'secret-file-unreadable': 'invalid_input',
  /** You typed two different values. Nothing was set. */
  'secret-values-differ': 'invalid_input',
  /** The certificate is stored, but a node refused it and keeps its previous version. */
  'certificate-refused': 'step_failed',
  /** A service refused the new signing keys, and keeps its previous ones. */
  'signing-key-refused': 'step_failed',
  /** `--use-in` can't put the certificate into the spec. Add it there yourself. */
  'certificate-no-place': 'failed_precondition',
  /** The command needs a confirmation, but has no terminal to ask on. Add `--yes`. */
  'confirmation-impossible': 'invalid_input',
  /** You cancelled the command at a question. */
  cancelled: 'failed_precondition',
  /** This isn't a valid name for a blueprint. */
  'blueprint-name-invalid': 'invalid_input',
  /** The command found no credentials. Run `shoal login URL`. */
  'credentials-not-found': 'not_found',
  /** You may not read the credentials file. Run the command as root, or use `shoal login`. */
  'credentials-unreadable': 'permission_denied',
  /** The credentials are damaged. Log in again. */
  'credentials-invalid': 'invalid_input',
  /** There is no context with this name. See `shoal context ls`. */
  'context-unknown': 'not_found',
  /** The context with this name belongs to another cluster. */
  'context-taken': 'already_exists',
  /** `shoal login` can't verify the server. Use the command that the console shows. */
  'console-not-trusted': 'permission_denied',
  /** The file or folder is missing, empty or unreadable, or it changed meanwhile. */
  'upload-unreadable': 'invalid_input',
  /** The cluster follows Git. Commit the reference from `shoal upload add`, or add `--pause-git`. */
  'deploy-git-followed': 'failed_precondition',
  /** The address given to `shoal login` isn't a console. */
  'console-not-found': 'not_found',
  /** No agent answers on this host. Check that it runs, and that you are the same user. */
  'local-agent-unreachable': 'unavailable',
  /** The spec has no such virtual host or route. */
  'route-not-in-spec': 'not_found',
  /** The rollout failed. `shoal rollout show` names the node and the step. */
  'rollout-failed': 'step_failed',
  /** The rollout succeeded, but a service got worse while Shoal watched it afterwards. */
  'rollout-went-bad': 'step_failed',
  /** The release is installed, but has never run, because an operator has stopped its service. */
  'release-not-started': 'conflict',
  /** Somebody aborted the rollout. */
  'rollout-aborted': 'conflict',
  /** A newer revision was applied before the rollout ended. */
  'rollout-superseded': 'conflict',
  /** The file in `--output` can't be written. */
  'adoption-output-unwritable': 'invalid_input',
  /** A node would refuse the change. The plan shows why. */
  'dry-run-refused': 'step_failed',
  /** The audit log failed its check. */
  'audit-damaged': 'step_failed',
  /** A system update, upgrade or restart failed on a node. */
  'maintenance-failed': 'step_failed',
  /** Somebody aborted the system update, upgrade or restart. */
  'maintenance-aborted': 'failed_precondition',
  /** The drain isn't complete, so the node may still get requests. */
  'drain-incomplete': 'unavailable',
  /** Somebody aborted the rotation. Both keys stay installed. */
  'gossip-key-rotation-aborted': 'failed_precondition',
  /** The command stopped watching, but the operation continues. */
  'watch-interrupted': 'unavailable',
  /** The command gave up waiting. The message says for what. */
  'wait-timeout': 'deadline_exceeded',
  /** The request names another vendor than the trust list has for this key. */
  'license-vendor-mismatch': 'invalid_input',
  /** The vendor's key is revoked, so its licenses would be refused. */
  'signing-key-revoked': 'failed_precondition',
  /** The vendor's key isn't in the trust list, so its licenses would be refused. */
  'signing-key-untrusted': 'failed_precondition',
  /** A process of the demo ended unexpectedly. */
  'demo-process-ended': 'failed_precondition',
  /** The demo isn't in the state that this scenario needs. */
  'demo-not-ready': 'failed_precondition',
  /** No demo is running in this directory. Start one, or name its directory with `--dir`. */
  'demo-not-running': 'failed_precondition',
} as const;
