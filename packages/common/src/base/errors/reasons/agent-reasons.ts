/** Errors of the agent, by the name of their cause. */
export const agentReasons = {
  'agent-controller-address-invalid': 'invalid_input',
  /** `health.listen` */
  'agent-health-address-unavailable': 'failed_precondition',
  /** `metrics.listen` */
  'agent-metrics-address-unavailable': 'failed_precondition',
  'agent-setting-too-small': 'invalid_input',
  'agent-stopping': 'unavailable',
  /** needed to join */
  'agent-token-missing': 'failed_precondition',
  'agent-token-unreadable': 'failed_precondition',
  'controller-closed-stream': 'unavailable',
  /** the agent connects to the leader */
  'controller-is-follower': 'unavailable',
  /** the agent reconnects */
  'controller-message-lost': 'unavailable',
  'controller-other-cluster': 'permission_denied',
  /** the agent refuses a former controller */
  'controller-replaced': 'failed_precondition',
  'controller-silent': 'deadline_exceeded',
  /** damaged, or from another version */
  'converge-state-unreadable': 'failed_precondition',
  /** not on this node */
  'drift-service-unknown': 'failed_precondition',
  /** a node couldn't make a service's report */
  'report-failed': 'step_failed',
  /** `gossip.listen` */
  'gossip-address-in-use': 'failed_precondition',
  /** the host no longer has it */
  'gossip-address-lost': 'failed_precondition',
  /** `gossip.listen` */
  'gossip-address-unavailable': 'failed_precondition',
  'gossip-not-started': 'failed_precondition',
  'host-step-failed': 'step_failed',
  /** from an earlier version */
  'lease-file-outdated': 'invalid_input',
  'lease-format-unknown': 'invalid_input',
  'lease-malformed': 'invalid_input',
  /** or another cluster's */
  'lease-other-node': 'permission_denied',
  /** the node had this one or a newer one */
  'lease-outdated': 'permission_denied',
  /** stored term and lease differ */
  'lease-term-mismatch': 'invalid_input',
  'link-reconnecting': 'unavailable',
  'local-secret-not-text': 'invalid_input',
  /** others can read or change the file */
  'local-secrets-exposed': 'failed_precondition',
  /** must be YAML with names and values */
  'local-secrets-invalid': 'invalid_input',
  'local-secrets-too-large': 'invalid_input',
  'local-secrets-unreadable': 'failed_precondition',
  'local-spec-missing': 'not_found',
  'local-spec-unreadable': 'failed_precondition',
  'node-identity-damaged': 'failed_precondition',
  /** the host's `secrets.key` */
  'node-key-damaged': 'failed_precondition',
  /** damaged, or from another version */
  'node-secrets-unreadable': 'failed_precondition',
  /** a log file is a user's symbolic link to another user's file */
  'log-link-refused': 'permission_denied',
  /** the node lacks the previous manifest */
  'offer-base-missing': 'not_found',
  'offer-format-unknown': 'invalid_input',
  'offer-incomplete': 'invalid_input',
  /** not the announced manifest */
  'offer-mismatch': 'permission_denied',
  /** or another cluster's */
  'offer-other-node': 'permission_denied',
  'rendered-address-invalid': 'invalid_input',
  'rendered-archive-name-invalid': 'invalid_input',
  /** not SHA-256 */
  'rendered-checksum-invalid': 'invalid_input',
  'rendered-container-invalid': 'invalid_input',
  /** use the container's `secrets` */
  'rendered-container-secret-visible': 'invalid_input',
  /** needs `supervisor: systemd` */
  'rendered-container-without-systemd': 'invalid_input',
  'rendered-content-missing': 'invalid_input',
  'rendered-host-name-invalid': 'invalid_input',
  'rendered-link-target-invalid': 'invalid_input',
  /** must be octal */
  'rendered-mode-invalid': 'invalid_input',
  'rendered-package-manager-unsupported': 'invalid_input',
  'rendered-package-version-invalid': 'invalid_input',
  'rendered-path-invalid': 'invalid_input',
  'rendered-port-invalid': 'invalid_input',
  /** to this version of the agent */
  'rendered-step-type-unknown': 'invalid_input',
  'rendered-strip-unsupported': 'invalid_input',
  'rendered-too-large': 'invalid_input',
  'rendered-too-slowly': 'invalid_input',
  'rendered-unit-invalid': 'invalid_input',
  /** must be http or https */
  'rendered-url-invalid': 'invalid_input',
  'rendered-header-invalid': 'invalid_input',
  /** its name is reserved */
  'rendered-variable-reserved': 'invalid_input',
  /** the other service is offline, or has no primary */
  'rendered-address-unknown': 'failed_precondition',
  /** of a user or a package */
  'rendered-name-invalid': 'invalid_input',
  /** port, URL or command */
  'rendered-wait-target-missing': 'invalid_input',
  /** another revision was requested */
  'repair-superseded': 'unavailable',
  /** what the controller sent can't be used */
  'certificate-supply-invalid': 'invalid_input',
  'secret-not-delivered': 'failed_precondition',
  /** a secret is assigned to it */
  'secret-parameter-missing': 'invalid_input',
  'spool-closed': 'failed_precondition',
} as const;
