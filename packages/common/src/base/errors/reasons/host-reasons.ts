/** Causes of errors in work on hosts over SSH. */
export const hostReasons = {
  /** OpenSSH's client isn't installed */
  'ssh-client-missing': 'failed_precondition',
  /** a name, address, user, port or fingerprint */
  'ssh-target-invalid': 'invalid_input',
  'ssh-config-invalid': 'invalid_input',
  'ssh-unreachable': 'unavailable',
  'ssh-connection-lost': 'unavailable',
  'ssh-timeout': 'deadline_exceeded',
  'ssh-login-refused': 'failed_precondition',
  /** the key wasn't confirmed */
  'ssh-host-key-unknown': 'failed_precondition',
  /** it differs from the known or given key, or is revoked */
  'ssh-host-key-changed': 'failed_precondition',
  /** the password is missing or wrong */
  'ssh-sudo-password': 'failed_precondition',
  /** sudo is missing, or the user isn't allowed to use it */
  'ssh-not-root': 'failed_precondition',
  /** the login can't run commands */
  'ssh-no-shell': 'failed_precondition',
  /** at least one host failed; its result has the cause */
  'host-add-failed': 'step_failed',
  'host-add-interrupted': 'unavailable',
  /** the host was not changed */
  'host-check-failed': 'step_failed',
  /** the disk filled up during the installation */
  'host-disk-full': 'resource_exhausted',
  /** a command of the installation failed */
  'host-setup-failed': 'step_failed',
  /** the agent keeps stopping, or was refused */
  'host-join-failed': 'step_failed',
  /** the host has joined, but a service failed on it */
  'host-service-failed': 'step_failed',
  /** for a lock, a reboot, the join or the services */
  'host-wait-timeout': 'deadline_exceeded',
  'host-list-invalid': 'invalid_input',
  /** for example during a change */
  'host-not-removable': 'failed_precondition',
  /** the machine is another node, or belongs to another cluster */
  'host-not-the-node': 'failed_precondition',
  'host-removal-failed': 'step_failed',
} as const;
