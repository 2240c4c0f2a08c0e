/** Causes of errors in code that all programs share. */
export const commonReasons = {
  /** The text isn't a Shoal license. */
  'license-not-a-license': 'invalid_input',
  /** The license is incomplete. Copy it again. */
  'license-truncated': 'invalid_input',
  /** The license has unknown or invalid content. */
  'license-content': 'invalid_input',
  /** The license is signed with an algorithm that isn't allowed. */
  'license-algorithm': 'permission_denied',
  /** This build of Shoal doesn't trust the key that signed the license. */
  'license-key-unknown': 'permission_denied',
  /** The key that signed the license was revoked. Ask the vendor for a new license. */
  'license-key-revoked': 'permission_denied',
  /** The license was changed after it was signed. */
  'license-signature': 'permission_denied',
  /** The license was issued for another cluster. */
  'license-other-cluster': 'failed_precondition',
  /** The license starts in the future. */
  'license-not-yet-valid': 'failed_precondition',
  /** The license has expired. */
  'license-expired': 'failed_precondition',
  /** The license can't be checked, because the host's clock can't be trusted. */
  'license-clock-doubtful': 'failed_precondition',
  /** The file doesn't exist. */
  'file-not-found': 'not_found',
  /** The file can't be read. Check its permissions. */
  'file-unreadable': 'failed_precondition',
  /** The file exceeds the size limit in the message. */
  'file-too-large': 'invalid_input',
  /** The file isn't text in UTF-8, or in UTF-16 with a byte order mark. */
  'text-invalid': 'invalid_input',
  /** The YAML or JSON has a syntax error. */
  'yaml-invalid': 'invalid_input',
  /** The file's content isn't what was expected. */
  'content-invalid': 'invalid_input',
  /** A setting of the controller or the agent is invalid. */
  'config-invalid': 'invalid_input',
  /** A file can't be written, because its disk is full. Its previous content is unchanged. */
  'disk-full': 'resource_exhausted',
  /** A package is damaged or isn't one of Shoal's, or the packages' versions differ. */
  'upgrade-package-invalid': 'invalid_input',
  /** The controller doesn't have this package. Use `shoal package add` or `shoal package fetch`. */
  'package-missing': 'not_found',
  /** The command can't do this here. Most often, it must run as root on the controller's host. */
  'package-command-impossible': 'failed_precondition',
  /** apt couldn't fetch the packages. Check their names and the [sources](docs/guides/offline.md). */
  'package-fetch-failed': 'failed_precondition',
  /** A package or the list of packages is damaged. Copy or fetch it again. */
  'package-invalid': 'invalid_input',
  /** An [image archive](docs/guides/images.md) or the list of images is damaged. Add it again. */
  'image-archive-invalid': 'invalid_input',
  /** The controller doesn't have this image. Add it with `shoal image add`. */
  'image-archive-missing': 'not_found',
  /** The command can't do this here. Most often, it must run as root on the controller's host. */
  'image-command-impossible': 'failed_precondition',
  /** The controller lacks a package for the upgrade. Add it with `shoal upgrade add`. */
  'upgrade-package-missing': 'not_found',
  /** No trusted key has signed the package. See `shoal upgrade key ls`. */
  'upgrade-package-untrusted': 'failed_precondition',
  /** The list of keys that are trusted for upgrades can't be read or written. */
  'upgrade-keys-unusable': 'failed_precondition',
  /** The upgrade can't start, for the reason in the message. Nothing was changed. */
  'upgrade-impossible': 'failed_precondition',
  /** The upgrade could lose data. Do what the message says, and then accept its steps by name. */
  'upgrade-unconfirmed': 'failed_precondition',
  /** An earlier upgrade hasn't ended yet. */
  'upgrade-in-progress': 'conflict',
  /** The upgrade failed. The message says what was rolled back. */
  'upgrade-failed': 'step_failed',
  /** Another process uses this data directory. Stop it, or choose another directory. */
  'data-directory-in-use': 'failed_precondition',
  /** The value isn't a duration such as `10s`, `5m` or `7d`. */
  'duration-invalid': 'invalid_input',
  /** The value isn't a valid network address. */
  'address-invalid': 'invalid_input',
  /** A port must be a number from 1 to 65535. */
  'port-invalid': 'invalid_input',
  /** This isn't a valid name for a node. */
  'node-name-invalid': 'invalid_input',
  /** This isn't a valid name for an operator. */
  'operator-name-invalid': 'invalid_input',
  /** The spec has mistakes. The message lists each with its place. */
  'spec-invalid': 'invalid_input',
  /** The [spec's folder](docs/guides/spec-folders.md) has a wrong layout, link or file reference. */
  'spec-folder-invalid': 'invalid_input',
  /** The spec's folder exceeds the limit in the message. */
  'spec-folder-too-large': 'invalid_input',
  /** The spec's folder has environments. Choose one with `--env`. */
  'environment-missing': 'invalid_input',
  /** The spec's folder has no environment with this name. */
  'environment-unknown': 'invalid_input',
  /** An edit names a path that doesn't fit the spec, or has no value. */
  'spec-edit-invalid': 'invalid_input',
  /** A service's `count` is higher than the number of nodes that are free for it. */
  'spec-no-place': 'invalid_input',
  /** Two services on one node need the same port. */
  'spec-port-conflict': 'invalid_input',
  /** The spec needs a feature that the license doesn't include. */
  'feature-not-licensed': 'resource_exhausted',
  /** The blueprint has mistakes. Check it with `shoal blueprint lint`. */
  'blueprint-invalid': 'invalid_input',
  /** The blueprint has too many files or bytes. */
  'blueprint-too-large': 'invalid_input',
  /** Only a standalone host closes its ports itself. In a cluster, run the command without `--local`. */
  'firewall-not-local': 'failed_precondition',
  /** The ban's network is invalid or too large, or its duration is too long. */
  'ban-invalid': 'invalid_input',
  /** The ban would cover a node, a proxy, or an address on an allow list. */
  'ban-protected': 'invalid_input',
  /** The ban would cover your own address. To ban it anyway, add `--force`. */
  'ban-own-address': 'invalid_input',
  /** There is no such ban. See `shoal ban ls`. */
  'ban-unknown': 'not_found',
  /** Operators have added the maximum number of bans. */
  'bans-too-many': 'resource_exhausted',
  /** The blueprint has no `blueprint.yaml`, or more than one. */
  'blueprint-layout-invalid': 'invalid_input',
  /** The blueprint's archive isn't a complete `.tar.gz` file. */
  'blueprint-archive-corrupt': 'invalid_input',
  /** The blueprint's archive has a forbidden or duplicate entry. */
  'blueprint-archive-entry': 'invalid_input',
  /** The archive must be named after its blueprint, as `NAME-VERSION.tar.gz`. */
  'blueprint-archive-name': 'invalid_input',
  /** A template has a mistake, or exceeds a limit. */
  'template-invalid': 'invalid_input',
  /** A condition in a blueprint can't be evaluated. */
  'condition-invalid': 'invalid_input',
  /** A blueprint's variables refer to each other in a cycle. */
  'variable-cycle': 'invalid_input',
  /** This isn't a valid name for a secret. */
  'secret-name-invalid': 'invalid_input',
  /** The value is too short to be hidden reliably in logs. */
  'secret-value-too-short': 'invalid_input',
  /** The value exceeds the size limit of secrets. */
  'secret-value-too-large': 'invalid_input',
  /** A secret must be text. Encode binary values, for example as base64. */
  'secret-value-not-text': 'invalid_input',
  /** The secret was altered, or encrypted with another key. */
  'secret-undecryptable': 'permission_denied',
  /** The controller can't be reached. Check its gRPC address, by default with port 9898. */
  'server-unreachable': 'unavailable',
  /** The controller didn't answer in time. */
  'server-timeout': 'deadline_exceeded',
  /** The server belongs to another cluster, or the connection is being intercepted. */
  'server-other-ca': 'permission_denied',
  /** The server's certificate isn't valid at this host's time. Check both clocks. */
  'clock-mismatch': 'unavailable',
  /** The client's certificate isn't from this cluster's CA. */
  'certificate-other-ca': 'unauthenticated',
  /** The client's certificate has expired. */
  'certificate-expired': 'unauthenticated',
  /** The client's certificate isn't valid yet. Check the controller's clock. */
  'certificate-not-yet-valid': 'unauthenticated',
  /** The client's certificate can't be parsed. */
  'certificate-unreadable': 'unauthenticated',
  /** The client's certificate names neither a node nor an operator. */
  'certificate-unidentified': 'unauthenticated',
  /** The certificate signing request is invalid. */
  'csr-invalid': 'invalid_input',
  /** The CA's stored certificate and key don't match. Restore both from the same backup. */
  'ca-unusable': 'failed_precondition',
  /** A signed document, such as a manifest or a lease, failed its verification. */
  'signature-invalid': 'permission_denied',
  /** The text isn't a join token, which begins with `shoal1.`. */
  'join-token-not-a-token': 'invalid_input',
  /** The join token is incomplete. Copy it again. */
  'join-token-truncated': 'invalid_input',
  /** The join token was changed. Copy it again. */
  'join-token-altered': 'invalid_input',
  /** This version doesn't know the join token's format. Upgrade Shoal on this host. */
  'join-token-format': 'invalid_input',
  /** The certificate in the join token isn't a CA's. Create a new token. */
  'join-token-not-ca': 'permission_denied',
  /** The description of the license to issue is invalid. */
  'license-request-invalid': 'invalid_input',
  /** The license to issue would exceed the size limit. */
  'license-request-too-large': 'invalid_input',
  /** The key for signing licenses isn't an Ed25519 key. */
  'license-key-invalid': 'invalid_input',
  /** The list of trusted license keys has mistakes. */
  'trust-list-invalid': 'invalid_input',
  /** The installed list of trusted license keys is missing or damaged. Reinstall the packages. */
  'trust-list-unusable': 'failed_precondition',
  /** The license key is already in the trust list. */
  'trust-list-key-exists': 'already_exists',
  /** A revoked license key can't be trusted again. Create another one. */
  'trust-list-key-revoked': 'conflict',
  /** The license key was already revoked. */
  'trust-list-already-revoked': 'already_exists',
  /** The license key isn't in the trust list. */
  'trust-list-key-unknown': 'not_found',
  /** The changes that a node received don't fit its previous manifest. */
  'manifest-delta-invalid': 'invalid_input',
  /** The document has a valid signature, but isn't the head of a manifest. */
  'manifest-head-invalid': 'invalid_input',
  /** The manifest's content is damaged, or doesn't match its signed hash. */
  'manifest-content-mismatch': 'invalid_input',
} as const;
