/** Causes of errors in work on hosts over SSH. */
export const hostReasons = {
  /** The OpenSSH client isn't installed. */
  'ssh-client-missing': 'failed_precondition',
  /** The host's name, address, user, port or fingerprint is invalid. */
  'ssh-target-invalid': 'invalid_input',
  /** ssh can't use its configuration file. */
  'ssh-config-invalid': 'invalid_input',
  /** The host can't be reached by SSH. Check its address, sshd and the firewall. */
  'ssh-unreachable': 'unavailable',
  /** The SSH connection was lost. The host may be rebooting. */
  'ssh-connection-lost': 'unavailable',
  /** The host didn't answer in time. */
  'ssh-timeout': 'deadline_exceeded',
  /** The host refused the login. Check the user name and the key. */
  'ssh-login-refused': 'failed_precondition',
  /** You haven't confirmed the host's SSH key. */
  'ssh-host-key-unknown': 'failed_precondition',
  /** The host's SSH key differs from the known or given one, or is revoked. */
  'ssh-host-key-changed': 'failed_precondition',
  /** The password for sudo is missing or wrong. */
  'ssh-sudo-password': 'failed_precondition',
  /** sudo isn't installed on the host, or the user isn't allowed to use it. */
  'ssh-not-root': 'failed_precondition',
  /** The user can log in, but can't run commands. */
  'ssh-no-shell': 'failed_precondition',
  /** At least one host couldn't be added. Each host's result has its cause. */
  'host-add-failed': 'step_failed',
  /** The command was interrupted while it added hosts. */
  'host-add-interrupted': 'unavailable',
  /** The host didn't pass the checks, and wasn't changed. */
  'host-check-failed': 'step_failed',
  /** The host's disk filled up during the installation. Free 300 MiB for `/usr` and `/var`. */
  'host-disk-full': 'resource_exhausted',
  /** A step of the installation failed on the host. */
  'host-setup-failed': 'step_failed',
  /** The agent keeps stopping, or the controller refused it. */
  'host-join-failed': 'step_failed',
  /** The host has joined, but a service failed on it. */
  'host-service-failed': 'step_failed',
  /** Shoal gave up waiting for a lock, a reboot, the join or the host's services. */
  'host-wait-timeout': 'deadline_exceeded',
  /** The list of hosts has a mistake. */
  'host-list-invalid': 'invalid_input',
  /** The host can't be removed now, for example because a change is in progress. */
  'host-not-removable': 'failed_precondition',
  /** The machine at this address is another node, or belongs to another cluster. */
  'host-not-the-node': 'failed_precondition',
  /** A command failed while Shoal was being removed from the host. */
  'host-removal-failed': 'step_failed',
} as const;
