/** Causes of errors in code that all programs share. */
export const commonReasons = {
  'license-not-a-license': 'invalid_input',
  'license-truncated': 'invalid_input',
  /** unknown or invalid content */
  'license-content': 'invalid_input',
  /** not allowed */
  'license-algorithm': 'permission_denied',
  /** this build doesn't trust the signing key */
  'license-key-unknown': 'permission_denied',
  'license-key-revoked': 'permission_denied',
  /** changed after signing */
  'license-signature': 'permission_denied',
  'license-other-cluster': 'failed_precondition',
  'license-not-yet-valid': 'failed_precondition',
  'license-expired': 'failed_precondition',
  /** the host's clock can't be trusted */
  'license-clock-doubtful': 'failed_precondition',
  'file-not-found': 'not_found',
  'file-unreadable': 'failed_precondition',
  'file-too-large': 'invalid_input',
  /** not UTF-8 or UTF-16 */
  'text-invalid': 'invalid_input',
  /** syntax error in YAML or JSON */
  'yaml-invalid': 'invalid_input',
  'content-invalid': 'invalid_input',
  'config-invalid': 'invalid_input',
  'disk-full': 'resource_exhausted',
  /** damaged, not one of Shoal's, or versions differ */
  'upgrade-package-invalid': 'invalid_input',
  /** add it with `shoal package add` or `shoal package fetch` */
  'package-missing': 'not_found',
  /** follow the hint; most often, run it as root on the controller's host */
  'package-command-impossible': 'failed_precondition',
  /** check the package names and the [apt sources](docs/guides/offline.md) */
  'package-fetch-failed': 'failed_precondition',
  /** copy or fetch the file again */
  'package-invalid': 'invalid_input',
  /** save or copy the [archive](docs/guides/images.md) again */
  'image-archive-invalid': 'invalid_input',
  /** add it with `shoal image add` */
  'image-archive-missing': 'not_found',
  /** follow the hint; most often, run it as root on the controller's host */
  'image-command-impossible': 'failed_precondition',
  /** stage it with `shoal upgrade add` */
  'upgrade-package-missing': 'not_found',
  /** no trusted key has signed it */
  'upgrade-package-untrusted': 'failed_precondition',
  /** the list of trusted keys can't be read or written */
  'upgrade-keys-unusable': 'failed_precondition',
  /** nothing was changed */
  'upgrade-impossible': 'failed_precondition',
  'upgrade-in-progress': 'conflict',
  /** the message says what was rolled back */
  'upgrade-failed': 'step_failed',
  'data-directory-in-use': 'failed_precondition',
  'duration-invalid': 'invalid_input',
  'address-invalid': 'invalid_input',
  /** not 1 to 65535 */
  'port-invalid': 'invalid_input',
  'node-name-invalid': 'invalid_input',
  'operator-name-invalid': 'invalid_input',
  'spec-invalid': 'invalid_input',
  /** its [layout](docs/guides/spec-folders.md), a link or a reference to a file is wrong */
  'spec-folder-invalid': 'invalid_input',
  'spec-folder-too-large': 'invalid_input',
  /** the spec's folder has environments: name one with `--env` */
  'environment-missing': 'invalid_input',
  'environment-unknown': 'invalid_input',
  /** its path doesn't fit the spec, or it has no value */
  'spec-edit-invalid': 'invalid_input',
  /** a `count` is higher than the number of free nodes */
  'spec-no-place': 'invalid_input',
  /** two services on a node need it */
  'spec-port-conflict': 'invalid_input',
  'feature-not-licensed': 'resource_exhausted',
  'blueprint-invalid': 'invalid_input',
  'blueprint-too-large': 'invalid_input',
  /** not a network, too large a network, or too long */
  'ban-invalid': 'invalid_input',
  /** it covers a node, a proxy or an allow list */
  'ban-protected': 'invalid_input',
  /** `--force` overrides it */
  'ban-own-address': 'invalid_input',
  'ban-unknown': 'not_found',
  'bans-too-many': 'resource_exhausted',
  /** no `blueprint.yaml`, or several */
  'blueprint-layout-invalid': 'invalid_input',
  /** not a complete `.tar.gz` */
  'blueprint-archive-corrupt': 'invalid_input',
  /** contains a forbidden file */
  'blueprint-archive-entry': 'invalid_input',
  /** must be `name-version` */
  'blueprint-archive-name': 'invalid_input',
  /** or it exceeds a limit */
  'template-invalid': 'invalid_input',
  'condition-invalid': 'invalid_input',
  /** blueprint variables refer to each other */
  'variable-cycle': 'invalid_input',
  'secret-name-invalid': 'invalid_input',
  'secret-value-too-short': 'invalid_input',
  'secret-value-too-large': 'invalid_input',
  'secret-value-not-text': 'invalid_input',
  /** altered, or encrypted with another key */
  'secret-undecryptable': 'permission_denied',
  'server-unreachable': 'unavailable',
  'server-timeout': 'deadline_exceeded',
  /** its certificate is from another CA */
  'server-other-ca': 'permission_denied',
  /** the server's certificate isn't valid at this host's time */
  'clock-mismatch': 'unavailable',
  'certificate-other-ca': 'unauthenticated',
  'certificate-expired': 'unauthenticated',
  'certificate-not-yet-valid': 'unauthenticated',
  'certificate-unreadable': 'unauthenticated',
  /** names neither node nor operator */
  'certificate-unidentified': 'unauthenticated',
  /** certificate signing request */
  'csr-invalid': 'invalid_input',
  /** stored certificate and key don't match */
  'ca-unusable': 'failed_precondition',
  /** of a manifest or lease */
  'signature-invalid': 'permission_denied',
  'join-token-not-a-token': 'invalid_input',
  'join-token-truncated': 'invalid_input',
  'join-token-altered': 'invalid_input',
  'join-token-format': 'invalid_input',
  /** its certificate isn't a CA's */
  'join-token-not-ca': 'permission_denied',
  'license-request-invalid': 'invalid_input',
  'license-request-too-large': 'invalid_input',
  /** not an Ed25519 key */
  'license-key-invalid': 'invalid_input',
  'trust-list-invalid': 'invalid_input',
  /** this build's list is missing or damaged */
  'trust-list-unusable': 'failed_precondition',
  'trust-list-key-exists': 'already_exists',
  'trust-list-key-revoked': 'conflict',
  'trust-list-already-revoked': 'already_exists',
  'trust-list-key-unknown': 'not_found',
  /** doesn't fit the previous manifest */
  'manifest-delta-invalid': 'invalid_input',
  /** signed, but not a manifest's head */
  'manifest-head-invalid': 'invalid_input',
  /** doesn't match the signed hash */
  'manifest-content-mismatch': 'invalid_input',
} as const;
