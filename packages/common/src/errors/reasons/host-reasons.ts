/** Causes of errors in work on hosts over SSH. docs/errors.md explains each. */
export const hostReasons = {
  'ssh-client-missing': 'failed_precondition',
  'ssh-target-invalid': 'invalid_input',
  'ssh-config-invalid': 'invalid_input',
  'ssh-unreachable': 'unavailable',
  'ssh-connection-lost': 'unavailable',
  'ssh-timeout': 'deadline_exceeded',
  'ssh-login-refused': 'failed_precondition',
  'ssh-host-key-unknown': 'failed_precondition',
  'ssh-host-key-changed': 'failed_precondition',
  'ssh-sudo-password': 'failed_precondition',
  'ssh-not-root': 'failed_precondition',
  'ssh-no-shell': 'failed_precondition',
  'host-list-invalid': 'invalid_input',
  'host-not-the-node': 'failed_precondition',
  'host-removal-failed': 'step_failed',
} as const;
