/** Errors of the controller, by the name of their cause. */
export const controllerReasons = {
  /** the single sign-on provider is down or slow */
  'sso-unavailable': 'unavailable',
  /** the `sso` settings don't fit the provider */
  'sso-misconfigured': 'failed_precondition',
  /** also: used twice, or in another browser */
  'sso-login-expired': 'unauthenticated',
  /** the provider's token is expired, replayed or foreign */
  'sso-token-invalid': 'unauthenticated',
  /** the provider refused or ended the login */
  'sso-denied': 'unauthenticated',
  /** no rule in `sso.roles` matches */
  'sso-no-role': 'permission_denied',
  'sso-user-disabled': 'permission_denied',
  /** over 120 requests a minute from one address */
  'sso-rate-limited': 'resource_exhausted',
  'git-source-invalid': 'invalid_input',
  /** the cluster follows no branch */
  'git-source-none': 'not_found',
  /** git, ssh or gpg isn't on the controller's host */
  'git-missing': 'failed_precondition',
  'git-unreachable': 'unavailable',
  'git-timeout': 'deadline_exceeded',
  'git-login-refused': 'failed_precondition',
  /** the message has the server's fingerprints */
  'git-host-key-unconfirmed': 'failed_precondition',
  'git-host-key-changed': 'failed_precondition',
  'git-branch-unknown': 'not_found',
  'git-repository-too-large': 'resource_exhausted',
  /** git can't read what it has fetched */
  'git-unreadable': 'unavailable',
  /** the spec's folder is missing, or has a file that is too large */
  'git-folder-invalid': 'invalid_input',
  /** the branch's newest commit is unknown or unusable */
  'git-not-fetched': 'unavailable',
  'git-commit-not-waiting': 'conflict',
  /** the branch lacks changes by hand */
  'git-changes-unmerged': 'failed_precondition',
  'git-webhook-refused': 'unauthenticated',
  /** a host name, the directory, its CA or the external account binding is wrong */
  'acme-order-invalid': 'invalid_input',
  'acme-order-in-progress': 'conflict',
  /** the controller has no recent order of that name */
  'acme-order-unknown': 'not_found',
  /** the message has the URL of the CA's terms */
  'acme-terms-not-agreed': 'failed_precondition',
  /** the CA requires external account binding */
  'acme-binding-missing': 'failed_precondition',
  /** no balancer answers HTTP-01 challenges */
  'acme-no-balancer': 'failed_precondition',
  /** it isn't in `controller.yaml` */
  'acme-dns-provider-unknown': 'failed_precondition',
  'acme-dns-hook-failed': 'failed_precondition',
  /** a TXT record didn't appear in time */
  'acme-dns-not-visible': 'failed_precondition',
  /** the CA couldn't confirm control of a name */
  'acme-validation-failed': 'failed_precondition',
  /** the CA refused a request; the message has its reason */
  'acme-refused': 'failed_precondition',
  /** the CA's answer or certificate can't be used */
  'acme-answer-invalid': 'failed_precondition',
  /** the CA's own TLS certificate isn't trusted */
  'acme-ca-untrusted': 'failed_precondition',
  /** the CA reports a rate limit */
  'acme-ca-limit': 'resource_exhausted',
  /** the CA can't be reached, or has a server error */
  'acme-ca-unavailable': 'failed_precondition',
  /** the CA didn't answer or finish in time */
  'acme-timeout': 'failed_precondition',
  /** the controller stopped during the order */
  'acme-interrupted': 'failed_precondition',
  /** an invalid or repeated host, or a list that is too long */
  'addition-hosts-invalid': 'invalid_input',
  /** no such addition, or no such host in it */
  'addition-unknown': 'not_found',
  /** it is checking or installing, or a host is part of another one */
  'addition-busy': 'conflict',
  /** finished, canceled or expired */
  'addition-ended': 'failed_precondition',
  /** 5 additions are open */
  'addition-limit': 'resource_exhausted',
  /** the host presented another key */
  'addition-fingerprint-wrong': 'failed_precondition',
  /** no remaining host has passed the check */
  'addition-not-ready': 'failed_precondition',
  /** no valid session */
  'not-logged-in': 'unauthenticated',
  /** `x-shoal-csrf` */
  'csrf-header-missing': 'permission_denied',
  'cross-site-request': 'permission_denied',
  /** while a stream was open */
  'session-ended': 'unauthenticated',
  'login-wrong': 'unauthenticated',
  'login-rate-limited': 'resource_exhausted',
  /** while confirming a change */
  'password-wrong': 'permission_denied',
  /** the password was correct */
  'second-factor-needed': 'unauthenticated',
  /** to change factors or the password, if the login is older than 10 minutes */
  'second-factor-needed-again': 'failed_precondition',
  /** `secondFactor.required` is set, and the user has none */
  'second-factor-setup-needed': 'unauthenticated',
  'second-factor-setup-expired': 'failed_precondition',
  /** code or passkey */
  'second-factor-wrong': 'permission_denied',
  /** each code works once */
  'second-factor-used': 'permission_denied',
  /** the code belongs to another time */
  'second-factor-clock': 'permission_denied',
  'second-factor-rate-limited': 'resource_exhausted',
  /** `secrets.key` is missing or has changed */
  'second-factor-unreadable': 'failed_precondition',
  'second-factor-unknown': 'not_found',
  /** a required factor can't be removed */
  'second-factor-last': 'failed_precondition',
  /** admins can't reset their own */
  'second-factor-own': 'failed_precondition',
  'passkey-needs-host-name': 'failed_precondition',
  'passkeys-too-many': 'resource_exhausted',
  'login-busy': 'resource_exhausted',
  'first-run-link-used': 'failed_precondition',
  /** expired or replaced */
  'first-run-link-outdated': 'permission_denied',
  'first-run-rate-limited': 'resource_exhausted',
  'user-name-invalid': 'invalid_input',
  'user-is-disabled': 'failed_precondition',
  /** single sign-on manages the role and password */
  'user-from-provider': 'failed_precondition',
  /** change it instead */
  'own-password-reset': 'failed_precondition',
  /** used, expired, replaced or incomplete */
  'invitation-invalid': 'permission_denied',
  /** 1m to 7d */
  'invitation-ttl-invalid': 'invalid_input',
  'session-not-found': 'not_found',
  'sessions-not-selected': 'invalid_input',
  'password-common': 'invalid_input',
  /** upper and lower case count as the same */
  'user-exists': 'conflict',
  'user-not-found': 'not_found',
  /** one admin with a password must remain */
  'last-admin': 'failed_precondition',
  'scope-invalid': 'invalid_input',
  /** the credentials aren't a person's */
  'account-needed': 'failed_precondition',
  'password-too-short': 'invalid_input',
  'password-too-long': 'invalid_input',
  'password-like-name': 'invalid_input',
  'request-body-invalid': 'invalid_input',
  'console-not-installed': 'not_found',
  /** event streams */
  'streams-too-many': 'resource_exhausted',
  'controller-stopping': 'unavailable',
  /** another controller manages the cluster */
  'controller-standby': 'failed_precondition',
  'controller-port-in-use': 'failed_precondition',
  /** the host doesn't have the configured address */
  'controller-address-unavailable': 'failed_precondition',
  'controller-port-not-permitted': 'failed_precondition',
  /** gRPC, for another reason */
  'controller-listen-failed': 'failed_precondition',
  'gossip-start-failed': 'failed_precondition',
  'controller-setting-too-small': 'invalid_input',
  'controller-disk-full': 'resource_exhausted',
  /** no controller has that name */
  'controller-not-found': 'not_found',
  /** no other controller can take over */
  'controller-no-successor': 'failed_precondition',
  /** a running controller has the same `name` */
  'controller-name-in-use': 'failed_precondition',
  /** this controller was removed from the cluster */
  'controller-removed': 'failed_precondition',
  /** `controller.json` in the data directory */
  'controller-file-damaged': 'failed_precondition',
  /** the leader couldn't renew its lease in etcd */
  'leadership-unconfirmed': 'unavailable',
  /** etcd doesn't have this controller's cluster */
  'etcd-cluster-missing': 'failed_precondition',
  /** the data directory has another name */
  'cluster-name-mismatch': 'failed_precondition',
  /** none from this cluster */
  'client-certificate-missing': 'unauthenticated',
  'client-certificate-other-cluster': 'unauthenticated',
  'client-certificate-revoked': 'unauthenticated',
  /** This copy of `admin-credentials.json` was revoked. Use `shoal login`. */
  'admin-credentials-revoked': 'unauthenticated',
  /** The login has expired or was ended. Run `shoal login`. */
  'cli-login-ended': 'unauthenticated',
  /** The code of `shoal login` is mistyped, has expired, or was already used. */
  'cli-login-code-unknown': 'not_found',
  /** The login was denied in the console. */
  'cli-login-denied': 'permission_denied',
  /** Only a person who is logged in to the console can approve `shoal login`. */
  'cli-login-needs-browser': 'permission_denied',
  /** Too many logins were started, or too many wrong codes were entered. */
  'cli-login-rate-limited': 'resource_exhausted',
  /** The gRPC metadata `authorization` isn't `Bearer TOKEN`. */
  'authorization-malformed': 'unauthenticated',
  /** The caller's rights changed while a gRPC stream was open. Open it again. */
  'stream-rights-changed': 'permission_denied',
  /** an operator called it */
  'nodes-only': 'permission_denied',
  /** the caller isn't in the cluster */
  'node-not-enrolled': 'unauthenticated',
  /** no hello with a full report */
  'agent-hello-invalid': 'invalid_input',
  'agent-hello-timeout': 'deadline_exceeded',
  /** a newer connection replaced this one */
  'agent-reconnected': 'unavailable',
  /** two hosts have the same identity */
  /** an administrator runs `shoal node readmit` */
  'node-readmission-needed': 'unauthenticated',
  /** remove the node, and enroll it again */
  'node-certificate-outdated': 'unauthenticated',
  'node-cloned': 'conflict',
  'node-unknown': 'not_found',
  'node-name-taken': 'already_exists',
  /** for the controller */
  'node-name-reserved': 'already_exists',
  /** the node doesn't wait to move to that location */
  'node-move-not-pending': 'failed_precondition',
  /** The certificate has a former name. The agent renews it by itself. */
  'node-renamed': 'failed_precondition',
  /** The spec must be changed first. */
  'node-rename-blocked': 'failed_precondition',
  /** A rollout, rename or change of address is in progress. */
  'node-change-blocked': 'conflict',
  /** Its peers in a database know it by its name and address. */
  'node-identity-fixed': 'failed_precondition',
  /** It can't be renamed or readdressed. */
  'node-agent-outdated': 'failed_precondition',
  /** Nothing was changed. */
  'node-address-refused': 'failed_precondition',
  /** The node returns to its previous address. */
  'node-address-undone': 'step_failed',
  'node-not-connected': 'unavailable',
  /** before it answered */
  'node-disconnected': 'unavailable',
  'node-timeout': 'deadline_exceeded',
  'node-check-failed': 'step_failed',
  'node-repair-refused': 'failed_precondition',
  'node-repair-failed': 'step_failed',
  /** kept changing during its removal */
  'node-record-busy': 'conflict',
  'node-service-unknown': 'not_found',
  /** it has no `count` of its own */
  'service-not-scalable': 'failed_precondition',
  /** not in the newest revision */
  'service-unknown': 'not_found',
  /** `shoal service show` lists the reports */
  'report-unknown': 'not_found',
  /** can't undrain a single service */
  'node-drained-whole': 'failed_precondition',
  'site-name-invalid': 'invalid_input',
  /** no token with this ID */
  'join-token-unknown': 'not_found',
  /** the controller doesn't know it */
  'join-token-invalid': 'unauthenticated',
  'join-token-revoked': 'unauthenticated',
  'join-token-used-up': 'unauthenticated',
  'join-token-expired': 'unauthenticated',
  'join-token-other-site': 'unauthenticated',
  'join-token-other-cluster': 'unauthenticated',
  /** too many hosts with one token */
  'enrolment-busy': 'unavailable',
  /** no spec was applied yet */
  'revision-none': 'not_found',
  'revision-unknown': 'not_found',
  /** by [`retention.revisions`](docs/reference/spec.md#old-revisions) */
  'revision-removed': 'not_found',
  /** another was committed at the same time */
  'revision-race': 'conflict',
  'spec-too-large': 'invalid_input',
  /** names another cluster */
  'spec-other-cluster': 'invalid_input',
  /** an invalid name, no such image, no access, or another architecture */
  'spec-image-unusable': 'invalid_input',
  /** over 1 GiB, or a folder that nodes wouldn't unpack */
  'upload-too-large': 'invalid_input',
  /** the controller's disk or `uploads.maxBytes` is used up */
  'upload-no-space': 'failed_precondition',
  /** send the rest */
  'upload-incomplete': 'unavailable',
  /** its size or checksum differs from the announced one */
  'upload-damaged': 'invalid_input',
  'upload-missing': 'not_found',
  'upload-in-use': 'failed_precondition',
  /** the service or the controller takes no uploads */
  'upload-unsupported': 'failed_precondition',
  /** the registry of a new image gave no usable answer */
  'registry-unavailable': 'failed_precondition',
  /** it [removes or reverts something](docs/reference/spec.md#outdated-files) */
  'apply-unconfirmed': 'conflict',
  /** upgrade the agent */
  'adoption-agent-too-old': 'failed_precondition',
  /** the program isn't running */
  'adoption-nothing-found': 'not_found',
  /** invalid or too large, or not a systemd unit */
  'adoption-impossible': 'failed_precondition',
  /** the dry run found a problem */
  'adoption-refused': 'failed_precondition',
  /** host or spec changed since the proposal */
  'adoption-outdated': 'conflict',
  /** YAML anchors share the value with other places */
  'spec-edit-blocked': 'failed_precondition',
  /** a newer revision exists */
  'spec-outdated': 'conflict',
  /** doesn't exist yet */
  'base-revision-unknown': 'conflict',
  'spec-blueprint-missing': 'invalid_input',
  'spec-secret-missing': 'invalid_input',
  /** on the controller's disk */
  'blueprints-invalid': 'invalid_input',
  /** the caller lacks the right to add this name */
  'blueprint-not-granted': 'permission_denied',
  'blueprint-unknown': 'not_found',
  /** needed to remove one */
  'blueprint-version-missing': 'invalid_input',
  /** with different content */
  'blueprint-version-taken': 'already_exists',
  /** only uploads can be removed */
  'blueprint-not-uploaded': 'failed_precondition',
  /** by the newest revision */
  'blueprint-in-use': 'failed_precondition',
  /** the controller changes nothing; `shoal status` shows why */
  'controller-on-hold': 'failed_precondition',
  /** a system update, upgrade or restart must end first */
  'maintenance-in-progress': 'conflict',
  /** a rollout must end first */
  'maintenance-blocked': 'conflict',
  /** nothing to abort */
  'maintenance-none': 'failed_precondition',
  'maintenance-unknown': 'not_found',
  /** no node is ahead of the controller */
  'recovery-not-needed': 'failed_precondition',
  /** no connected node has a usable copy of the newer state */
  'recovery-copy-missing': 'failed_precondition',
  /** the URL, a header or the client's address */
  'route-request-invalid': 'invalid_input',
  /** none has that name, or serves the URL's scheme and port */
  'route-balancer-missing': 'not_found',
  'rollout-none': 'not_found',
  /** the revision has none */
  'rollout-unknown': 'not_found',
  /** only the newest can be changed */
  'rollout-not-newest': 'conflict',
  'rollout-changed': 'conflict',
  'rollout-not-running': 'failed_precondition',
  'rollout-not-paused': 'failed_precondition',
  'rollout-not-awaiting-promotion': 'failed_precondition',
  /** its traffic is worse than before the change */
  'rollout-canary-bad': 'failed_precondition',
  'rollout-nothing-to-accept': 'failed_precondition',
  'rollout-nothing-to-retry': 'failed_precondition',
  /** it succeeded or was superseded */
  'rollout-nothing-to-abort': 'failed_precondition',
  'rollout-already-undoing': 'failed_precondition',
  'rollout-already-undone': 'failed_precondition',
  'rollout-ended': 'failed_precondition',
  /** upgrade the agent */
  'certificate-agent-too-old': 'failed_precondition',
  /** the CA for services hasn't been used yet */
  'certificate-ca-missing': 'not_found',
  /** its manifest doesn't refer to it */
  'certificate-not-for-node': 'permission_denied',
  'secret-unknown': 'not_found',
  /** by the newest revision */
  'secret-in-use': 'failed_precondition',
  /** the revision needs it */
  'secret-value-removed': 'failed_precondition',
  /** not from SOPS, or a value can't be a secret */
  'secret-file-invalid': 'invalid_input',
  /** edited without `sops` */
  'secret-file-altered': 'invalid_input',
  /** not encrypted for `shoal secret recipient` */
  'secret-file-foreign': 'invalid_input',
  /** a name in `newSecrets` */
  'secret-exists': 'conflict',
  'secrets-too-many': 'resource_exhausted',
  /** file `secrets.key` */
  'secrets-key-missing': 'failed_precondition',
  /** secrets were encrypted with another */
  'secrets-key-wrong': 'failed_precondition',
  'secrets-key-damaged': 'failed_precondition',
  'certificate-name-invalid': 'invalid_input',
  'certificate-unknown': 'not_found',
  /** by someone else, at the same time */
  'certificate-changed': 'conflict',
  'certificates-too-many': 'resource_exhausted',
  'certificate-in-use': 'failed_precondition',
  /** it was imported: add the new files */
  'certificate-not-renewable': 'failed_precondition',
  'certificate-no-previous': 'failed_precondition',
  /** damaged, or in no [supported format](docs/guides/import-certificate.md) */
  'certificate-file-invalid': 'invalid_input',
  'certificate-password-needed': 'invalid_input',
  'certificate-password-wrong': 'invalid_input',
  'certificate-not-in-files': 'invalid_input',
  /** several certificates with their keys */
  'certificate-ambiguous': 'invalid_input',
  'certificate-key-missing': 'invalid_input',
  'certificate-key-mismatch': 'invalid_input',
  /** an intermediate, or a private CA's root, is missing */
  'certificate-chain-incomplete': 'invalid_input',
  /** expired, by the controller's clock */
  'certificate-validity-ended': 'invalid_input',
  /** not valid yet, by the controller's clock */
  'certificate-validity-ahead': 'invalid_input',
  /** it lacks a name that is needed */
  'certificate-other-host': 'invalid_input',
  /** for a CA or a client, or without host names */
  'certificate-not-for-servers': 'invalid_input',
  /** more than 1,000 names, or 30,000 bytes */
  'certificate-too-large': 'invalid_input',
  /** its key or a signature */
  'certificate-too-weak': 'invalid_input',
  /** the action's command failed; the hint has the end of its output */
  'action-failed': 'step_failed',
  /** another action of the service runs on that node */
  'action-in-progress': 'conflict',
  /** the node went away; check the service before you repeat it */
  'action-outcome-unknown': 'unavailable',
  /** `shoal service run SERVICE` lists the parameters */
  'action-parameter-invalid': 'invalid_input',
  /** add `--yes` */
  'action-unconfirmed': 'conflict',
  /** `shoal service run SERVICE` lists them */
  'action-unknown': 'not_found',
  /** `shoal task ls` lists them */
  'task-unknown': 'not_found',
  /** `shoal task runs SERVICE` lists those that are kept */
  'task-run-unknown': 'not_found',
  /** the task needs `arguments: true`, and takes up to 8 KiB of text */
  'task-arguments-invalid': 'invalid_input',
  /** wait for the run, or for the rollout */
  'task-in-progress': 'conflict',
  /** only a run that has ended with an unknown result can be resolved */
  'task-not-unknown': 'failed_precondition',
  /** apply a corrected spec, or [restore a revision](docs/guides/migrations.md) */
  'rollout-after-task': 'failed_precondition',
  /** name a node, or wait until one is online */
  'service-node-needed': 'failed_precondition',
  /** remove the service from those nodes, and wait for the rollout */
  'service-purge-blocked': 'failed_precondition',
  /** the node can't do it now */
  'service-request-failed': 'failed_precondition',
  /** upgrade the agent */
  'application-agent-too-old': 'failed_precondition',
  /** upgrade the agent */
  'container-agent-too-old': 'failed_precondition',
  /** upgrade the agent */
  'secret-agent-too-old': 'failed_precondition',
  /** upgrade the agent */
  'signing-key-agent-too-old': 'failed_precondition',
  /** no set has this name */
  'signing-key-unknown': 'not_found',
  /** at the same time; retry */
  'signing-key-changed': 'conflict',
  /** the spec declares it, or a node uses it */
  'signing-key-in-use': 'failed_precondition',
  /** the set has 32 keys; wait until one is removed */
  'signing-keys-too-many': 'resource_exhausted',
  'gossip-not-encrypted': 'failed_precondition',
  'gossip-keys-changed': 'conflict',
  'gossip-keys-too-many': 'resource_exhausted',
  'gossip-key-unknown': 'not_found',
  /** several begin with these digits */
  'gossip-key-ambiguous': 'invalid_input',
  /** can't be removed */
  'gossip-key-primary': 'failed_precondition',
  /** some members lack it */
  'gossip-key-not-everywhere': 'failed_precondition',
  'gossip-key-in-use': 'failed_precondition',
  /** messages may be in transit */
  'gossip-key-recently-used': 'failed_precondition',
  'gossip-key-rotation-running': 'conflict',
  'gossip-key-rotation-none': 'failed_precondition',
  'gossip-key-rotation-finishing': 'failed_precondition',
  'license-node-limit': 'resource_exhausted',
  'license-site-limit': 'resource_exhausted',
  'license-none': 'not_found',
  /** none with this ID is installed */
  'license-unknown': 'not_found',
  /** several installed, none named */
  'license-ambiguous': 'failed_precondition',
  'licenses-too-many': 'resource_exhausted',
  /** the controller's state can't be written */
  'lease-not-granted': 'unavailable',
  /** expected `NUMBER:HASH` */
  'audit-head-invalid': 'invalid_input',
  /** retention has deleted its entry */
  'audit-head-expired': 'not_found',
  /** there is nothing to accept */
  'audit-intact': 'failed_precondition',
  'syslog-settings-invalid': 'invalid_input',
  /** the same change was refused 100 times in a minute */
  'refused-too-often': 'resource_exhausted',
  /** a receiver can't be reached, or refused the message */
  'alert-not-sent': 'unavailable',
  'alert-receivers-none': 'failed_precondition',
  /** the stored settings have a newer version than `basedOn` */
  'setting-changed': 'conflict',
  /** `controller.yaml` has this setting, and wins */
  'setting-fixed': 'failed_precondition',
  /** only `controller.yaml` can name a file or another folder of the host */
  'setting-names-path': 'invalid_input',
  /** a user of the provider tried to change single sign-on */
  'sso-needs-local-admin': 'failed_precondition',
  /** no [protection providers](docs/guides/under-attack.md) are configured */
  'providers-none': 'failed_precondition',
  /** a protection provider hasn't confirmed yet; the controller keeps trying */
  'provider-not-switched': 'unavailable',
  'pattern-too-long': 'invalid_input',
  /** not a regular expression */
  'pattern-invalid': 'invalid_input',
  /** back reference or look-around */
  'pattern-unsupported': 'invalid_input',
  /** such as `(a+)+` */
  'pattern-nested-repeat': 'invalid_input',
  'pattern-too-slow': 'invalid_input',
  /** a quote isn't closed, or a comparison has no number */
  'log-search-invalid': 'invalid_input',
  /** a file with log lines can't be read */
  'log-file-damaged': 'failed_precondition',
  'stats-too-many-points': 'resource_exhausted',
  /** a controller's logs and metrics can't be copied while it receives more */
  'history-changing': 'failed_precondition',
  /** a file or part isn't in this controller's logs and metrics */
  'history-invalid': 'invalid_input',
  /** the controller is stopping */
  'telemetry-closed': 'unavailable',
  'reader-too-slow': 'resource_exhausted',
  /** too old to watch */
  'store-changes-dropped': 'not_found',
  /** not a backup */
  'backup-invalid': 'invalid_input',
  /** changed or cut short */
  'backup-damaged': 'invalid_input',
  /** made by a newer version */
  'backup-newer': 'failed_precondition',
  'backup-other-cluster': 'failed_precondition',
  /** the secrets' key is missing or wrong */
  'backup-incomplete': 'failed_precondition',
  /** no such download */
  'backup-unknown': 'not_found',
  'backup-key-missing': 'invalid_input',
  'backup-key-invalid': 'invalid_input',
  'backup-key-wrong': 'permission_denied',
  /** no folder or bucket is set */
  'backup-not-configured': 'failed_precondition',
  'backup-folder-unusable': 'failed_precondition',
  /** wrong bucket, region or keys */
  'backup-storage-refused': 'failed_precondition',
  'backup-storage-unavailable': 'unavailable',
  /** the cluster is in another store than the configured one */
  'store-moved': 'failed_precondition',
  /** a copy to etcd was interrupted */
  'store-move-unfinished': 'failed_precondition',
  /** `store.etcd` is set, but the data is in the embedded store */
  'store-not-migrated': 'failed_precondition',
  /** the check after a copy failed */
  'store-copy-differs': 'failed_precondition',
  /** the command needs a cluster on etcd */
  'store-not-etcd': 'failed_precondition',
  /** there is no cluster to move or join */
  'store-source-empty': 'failed_precondition',
  /** a cluster would be overwritten */
  'store-target-occupied': 'failed_precondition',
  /** it must be stopped first */
  'controller-running': 'failed_precondition',
  /** the leader can't be removed */
  'controller-leading': 'failed_precondition',
  /** its logs and metrics would be left behind */
  'controller-has-history': 'failed_precondition',
  /** a new controller lacks files that the settings name */
  'controller-files-missing': 'failed_precondition',
  /** no access to the configuration or the data directory */
  'controller-files-not-permitted': 'permission_denied',
  /** no access to the files */
  'restore-not-permitted': 'permission_denied',
  /** the controller must be restarted */
  'restore-unfinished': 'failed_precondition',
  /** `store.etcd`, or a file that it names */
  'etcd-settings-invalid': 'invalid_input',
  /** no member answers */
  'etcd-unreachable': 'unavailable',
  /** half of the members or more are down */
  'etcd-no-quorum': 'unavailable',
  /** etcd is over its space quota */
  'etcd-full': 'resource_exhausted',
  /** etcd dropped a revision during a long read */
  'etcd-compacted': 'unavailable',
  /** the controller's client certificate */
  'etcd-certificate-expired': 'unavailable',
  /** wrong user or password, or no right to the prefix */
  'etcd-access-denied': 'failed_precondition',
  /** another cluster or program uses the prefix */
  'etcd-prefix-taken': 'failed_precondition',
  /** a value can't be decrypted */
  'etcd-value-foreign': 'failed_precondition',
  'etcd-lease-expired': 'unavailable',
  /** for example, etcd's limits are below its defaults */
  'etcd-refused': 'failed_precondition',
  /** a former leader tried to write */
  'etcd-fenced': 'unavailable',
  /** etcd stopped answering during a write */
  'etcd-write-unknown': 'deadline_exceeded',
  /** a newer version migrated the data */
  'store-format-newer': 'failed_precondition',
  'store-closed': 'failed_precondition',
  /** empty, too long or with NUL */
  'store-key-invalid': 'invalid_input',
  /** in a transaction */
  'store-key-repeated': 'invalid_input',
  'store-value-too-large': 'invalid_input',
  /** for listing entries */
  'store-limit-invalid': 'invalid_input',
  /** the entry kept changing */
  'store-write-race': 'conflict',
} as const;
