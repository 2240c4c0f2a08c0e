/** Errors of the agent, by the name of their cause. */
export const agentReasons = {
  /** `cluster.controller` in `agent.yaml` isn't a valid address. */
  'agent-controller-address-invalid': 'invalid_input',
  /** The agent can't listen on `health.listen`. Choose another address, or `off`. */
  'agent-health-address-unavailable': 'failed_precondition',
  /** The agent can't listen on `metrics.listen`. Choose another address, or `off`. */
  'agent-metrics-address-unavailable': 'failed_precondition',
  /** A value in `agent.yaml` is below its minimum. */
  'agent-setting-too-small': 'invalid_input',
  /** The agent is shutting down. */
  'agent-stopping': 'unavailable',
  /** The node isn't enrolled, and has no join token. Create one with `shoal token create`. */
  'agent-token-missing': 'failed_precondition',
  /** The agent can't read the file in `cluster.tokenFile`. */
  'agent-token-unreadable': 'failed_precondition',
  /** The controller closed the connection. The agent reconnects. */
  'controller-closed-stream': 'unavailable',
  /** This controller isn't the leader. The agent connects to the leader instead. */
  'controller-is-follower': 'unavailable',
  /** A message from the controller is missing. The agent reconnects. */
  'controller-message-lost': 'unavailable',
  /** The controller at this address manages another cluster than the node's. */
  'controller-other-cluster': 'permission_denied',
  /** The agent refuses this controller, because another one has taken over. */
  'controller-replaced': 'failed_precondition',
  /** The controller didn't confirm the logs or metrics that the agent sent. */
  'controller-silent': 'deadline_exceeded',
  /** The agent's state file is damaged or from another version. Restore it, or delete it. */
  'converge-state-unreadable': 'failed_precondition',
  /** The service to repair doesn't run on this node. */
  'drift-service-unknown': 'failed_precondition',
  /** A node couldn't produce a service's report. */
  'report-failed': 'step_failed',
  /** Another process uses the address in `gossip.listen`. */
  'gossip-address-in-use': 'failed_precondition',
  /** The host no longer has the IP address that the agent gossips on. */
  'gossip-address-lost': 'failed_precondition',
  /** The host doesn't have the address in `gossip.listen`. */
  'gossip-address-unavailable': 'failed_precondition',
  /** The agent couldn't start its gossip. The message has the cause. */
  'gossip-not-started': 'failed_precondition',
  /** A step of a change failed on the host. */
  'host-step-failed': 'step_failed',
  /** The stored lease was written by an earlier version. */
  'lease-file-outdated': 'invalid_input',
  /** The agent doesn't know the lease's format. Upgrade the agent. */
  'lease-format-unknown': 'invalid_input',
  /** The lease has no valid serial number or times. */
  'lease-malformed': 'invalid_input',
  /** The lease was issued for another node or cluster. */
  'lease-other-node': 'permission_denied',
  /** The node has already received this lease or a newer one. */
  'lease-outdated': 'permission_denied',
  /** The period stored with the lease differs from the one in the lease. */
  'lease-term-mismatch': 'invalid_input',
  /** The agent closed its connection to open a new one. */
  'link-reconnecting': 'unavailable',
  /** A value in the secrets file isn't a string. Put it in quotes. */
  'local-secret-not-text': 'invalid_input',
  /** Other users can read or change the secrets file. Check its owner, and run `chmod 600`. */
  'local-secrets-exposed': 'failed_precondition',
  /** The secrets file isn't a YAML mapping of names to values. */
  'local-secrets-invalid': 'invalid_input',
  /** The secrets file exceeds its size limit. */
  'local-secrets-too-large': 'invalid_input',
  /** The agent can't read the secrets file. */
  'local-secrets-unreadable': 'failed_precondition',
  /** The file in `standalone.spec` doesn't exist. To join a cluster, set `cluster.controller`. */
  'local-spec-missing': 'not_found',
  /** The agent can't read the file in `standalone.spec`. */
  'local-spec-unreadable': 'failed_precondition',
  /** The node's identity file is damaged. Restart the agent, which tries to restore it. */
  'node-identity-damaged': 'failed_precondition',
  /** The node's `secrets.key` is damaged. The agent restores or replaces it when it starts. */
  'node-key-damaged': 'failed_precondition',
  /** The node's stored secrets are damaged, or from another version. */
  'node-secrets-unreadable': 'failed_precondition',
  /** A log file is one user's symbolic link to another user's file. Name the file itself. */
  'log-link-refused': 'permission_denied',
  /** The controller sent changes to a manifest that the node doesn't have. */
  'offer-base-missing': 'not_found',
  /** The agent doesn't know the manifest's format. Upgrade the agent. */
  'offer-format-unknown': 'invalid_input',
  /** The controller's message contains no manifest. */
  'offer-incomplete': 'invalid_input',
  /** The manifest isn't the one that the controller announced. */
  'offer-mismatch': 'permission_denied',
  /** The manifest is for another node or cluster. */
  'offer-other-node': 'permission_denied',
  /** The value isn't an IP address. */
  'rendered-address-invalid': 'invalid_input',
  /** An archive's name must end in `.tar`, `.tar.gz`, `.tgz` or `.zip`. */
  'rendered-archive-name-invalid': 'invalid_input',
  /** The value isn't a SHA-256 checksum of 64 hexadecimal digits. */
  'rendered-checksum-invalid': 'invalid_input',
  /** A setting of the container is invalid. */
  'rendered-container-invalid': 'invalid_input',
  /** `ps` or `podman inspect` would show a secret. Put it into the container's `secrets`. */
  'rendered-container-secret-visible': 'invalid_input',
  /** Containers need `supervisor: systemd` in `agent.yaml`. */
  'rendered-container-without-systemd': 'invalid_input',
  /** A step that writes a file has neither content nor a template. */
  'rendered-content-missing': 'invalid_input',
  /** The value isn't a host name. */
  'rendered-host-name-invalid': 'invalid_input',
  /** A link has no valid target. */
  'rendered-link-target-invalid': 'invalid_input',
  /** A file mode must be octal, such as `"0644"`. */
  'rendered-mode-invalid': 'invalid_input',
  /** The agent doesn't know this package manager. Upgrade the agent. */
  'rendered-package-manager-unsupported': 'invalid_input',
  /** A package's version is invalid. `minVersion` takes numbers and dots. */
  'rendered-package-version-invalid': 'invalid_input',
  /** The value isn't a path that is allowed here. */
  'rendered-path-invalid': 'invalid_input',
  /** The value is neither a port nor `host:port`. */
  'rendered-port-invalid': 'invalid_input',
  /** The agent doesn't know this type of step. Upgrade the agent. */
  'rendered-step-type-unknown': 'invalid_input',
  /** `strip` doesn't work with zip archives. */
  'rendered-strip-unsupported': 'invalid_input',
  /** The service's rendered templates exceed the size limit. */
  'rendered-too-large': 'invalid_input',
  /** Rendering the service's templates exceeded the time limit. */
  'rendered-too-slowly': 'invalid_input',
  /** The value isn't the name of a systemd unit, such as `nginx.service`. */
  'rendered-unit-invalid': 'invalid_input',
  /** The value isn't an `http` or `https` URL. */
  'rendered-url-invalid': 'invalid_input',
  /** A header must be one line of ASCII, written as `Name: value`. */
  'rendered-header-invalid': 'invalid_input',
  /** A variable has a reserved name. Rename it. */
  'rendered-variable-reserved': 'invalid_input',
  /** The service whose address is needed is offline, or has no primary. */
  'rendered-address-unknown': 'failed_precondition',
  /** The value isn't a valid name for a user or a package. */
  'rendered-name-invalid': 'invalid_input',
  /** A `wait` step needs a port, a URL or a command. */
  'rendered-wait-target-missing': 'invalid_input',
  /** A repair of drift was stopped, because the node received another revision. */
  'repair-superseded': 'unavailable',
  /** The node can't use the certificate that the controller sent. */
  'certificate-supply-invalid': 'invalid_input',
  /** The controller didn't send a secret's value. Check `shoal secret ls` and the controller's log. */
  'secret-not-delivered': 'failed_precondition',
  /** The manifest assigns a secret to a parameter that doesn't exist. */
  'secret-parameter-missing': 'invalid_input',
  /** The agent has already closed its buffer for log lines. */
  'spool-closed': 'failed_precondition',
} as const;
