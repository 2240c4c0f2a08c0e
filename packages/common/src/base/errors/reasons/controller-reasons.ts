/** Errors of the controller, by the name of their cause. */
export const controllerReasons = {
  /** The single sign-on provider is down or slow. */
  'sso-unavailable': 'unavailable',
  /** The `sso` settings don't fit the provider. */
  'sso-misconfigured': 'failed_precondition',
  /** The login has expired, was used twice, or began in another browser. Start again. */
  'sso-login-expired': 'unauthenticated',
  /** The provider's token has expired, was already used, or isn't meant for this cluster. */
  'sso-token-invalid': 'unauthenticated',
  /** The provider refused or ended the login. */
  'sso-denied': 'unauthenticated',
  /** No rule in `sso.roles` gives this user a role. */
  'sso-no-role': 'permission_denied',
  /** The user is disabled in Shoal. */
  'sso-user-disabled': 'permission_denied',
  /** One address made more than 120 login requests in a minute. */
  'sso-rate-limited': 'resource_exhausted',
  /** A setting of the Git source is invalid. */
  'git-source-invalid': 'invalid_input',
  /** The cluster doesn't follow a branch. Choose one with `shoal git follow`. */
  'git-source-none': 'not_found',
  /** git, ssh or gpg is missing or too old on the controller's host. */
  'git-missing': 'failed_precondition',
  /** The controller couldn't fetch from the Git server. */
  'git-unreachable': 'unavailable',
  /** Git didn't finish in time. */
  'git-timeout': 'deadline_exceeded',
  /** The Git server refuses the deploy key or token. */
  'git-login-refused': 'failed_precondition',
  /** Verify one of the Git server's fingerprints in the message, and pass it with `--host-key`. */
  'git-host-key-unconfirmed': 'failed_precondition',
  /** The Git server's SSH key has changed. Verify the new one before you accept it. */
  'git-host-key-changed': 'failed_precondition',
  /** The repository has no such branch. */
  'git-branch-unknown': 'not_found',
  /** The branch and its history are too large. Keep the spec in a repository of its own. */
  'git-repository-too-large': 'resource_exhausted',
  /** The fetched repository can't be read, for example because it uses SHA-256 object names. */
  'git-unreadable': 'unavailable',
  /** The spec's folder is missing from the commit, or has a file that is too large. */
  'git-folder-invalid': 'invalid_input',
  /** The branch's newest commit is unknown or unusable. See `shoal git status`. */
  'git-not-fetched': 'unavailable',
  /** No such commit waits for an approval or a retry. See `shoal git status`. */
  'git-commit-not-waiting': 'conflict',
  /** The branch lacks changes that were made outside Git. Get them with `shoal git patch`. */
  'git-changes-unmerged': 'failed_precondition',
  /** The webhook's signature or token is missing or wrong. */
  'git-webhook-refused': 'unauthenticated',
  /** The order has a wrong host name, ACME directory, CA or external account binding. */
  'acme-order-invalid': 'invalid_input',
  /** This certificate is already being ordered. */
  'acme-order-in-progress': 'conflict',
  /** The controller has no recent order for this certificate. */
  'acme-order-unknown': 'not_found',
  /** Read the CA's terms at the URL in the message, then add `--agree-terms`. */
  'acme-terms-not-agreed': 'failed_precondition',
  /** The CA requires external account binding. Get a key from it, and add `--eab-key-id`. */
  'acme-binding-missing': 'failed_precondition',
  /** No load balancer can answer the CA's HTTP-01 challenge. */
  'acme-no-balancer': 'failed_precondition',
  /** `acme.dnsProviders` in `controller.yaml` has no such provider. */
  'acme-dns-provider-unknown': 'failed_precondition',
  /** The DNS provider's hook couldn't add or remove the TXT record. */
  'acme-dns-hook-failed': 'failed_precondition',
  /** The challenge's TXT record didn't appear in DNS in time. */
  'acme-dns-not-visible': 'failed_precondition',
  /** The CA couldn't confirm that you control a host name. */
  'acme-validation-failed': 'failed_precondition',
  /** The CA refused a request. The message has its reason. */
  'acme-refused': 'failed_precondition',
  /** The CA's answer or certificate can't be used. Check `--directory`. */
  'acme-answer-invalid': 'failed_precondition',
  /** The controller doesn't trust the TLS certificate of the CA's own server. */
  'acme-ca-untrusted': 'failed_precondition',
  /** A rate limit of the CA was reached. */
  'acme-ca-limit': 'resource_exhausted',
  /** The CA can't be reached, or has a server error. */
  'acme-ca-unavailable': 'failed_precondition',
  /** The CA didn't answer or finish the order in time. */
  'acme-timeout': 'failed_precondition',
  /** The controller stopped during the order. Only renewals are retried automatically. */
  'acme-interrupted': 'failed_precondition',
  /** The list of hosts to add is too long, or has an invalid or repeated host. */
  'addition-hosts-invalid': 'invalid_input',
  /** There is no such addition, or no such host in it. */
  'addition-unknown': 'not_found',
  /** The addition is still checking or installing, or a host is part of another addition. */
  'addition-busy': 'conflict',
  /** The addition has finished, was canceled or has expired. Start a new one. */
  'addition-ended': 'failed_precondition',
  /** Five additions are already open. Finish or cancel one. */
  'addition-limit': 'resource_exhausted',
  /** The host presented another SSH key than the one that you confirmed. */
  'addition-fingerprint-wrong': 'failed_precondition',
  /** No remaining host has passed the check. */
  'addition-not-ready': 'failed_precondition',
  /** The request has no valid session. Log in. */
  'not-logged-in': 'unauthenticated',
  /** A POST with a session needs the header `x-shoal-csrf: 1`. */
  'csrf-header-missing': 'permission_denied',
  /** The browser sent the request from another site. */
  'cross-site-request': 'permission_denied',
  /** The session ended while a stream was open. */
  'session-ended': 'unauthenticated',
  /** The user name or the password is wrong. */
  'login-wrong': 'unauthenticated',
  /** There were too many failed logins. The hint says how long to wait. */
  'login-rate-limited': 'resource_exhausted',
  /** The password with which you confirmed a change is wrong. */
  'password-wrong': 'permission_denied',
  /** The password is correct, but this account also needs a second factor. */
  'second-factor-needed': 'unauthenticated',
  /** Your login is over 10 minutes old, so confirm this change with your second factor. */
  'second-factor-needed-again': 'failed_precondition',
  /** The cluster requires a second factor, and you have none. Set one up in the console. */
  'second-factor-setup-needed': 'unauthenticated',
  /** The setup of the second factor has expired or was replaced. Start again. */
  'second-factor-setup-expired': 'failed_precondition',
  /** The code or the passkey is wrong. */
  'second-factor-wrong': 'permission_denied',
  /** This code was already used. Each code works once. */
  'second-factor-used': 'permission_denied',
  /** The code belongs to another time. Check the clocks of your device and the controller. */
  'second-factor-clock': 'permission_denied',
  /** There were too many wrong codes. Passkeys and recovery codes still work. */
  'second-factor-rate-limited': 'resource_exhausted',
  /** App codes can't be checked, because `secrets.key` is missing or has changed. */
  'second-factor-unreadable': 'failed_precondition',
  /** You have no such authenticator app or passkey. */
  'second-factor-unknown': 'not_found',
  /** The cluster requires a second factor. Add another before you remove your last one. */
  'second-factor-last': 'failed_precondition',
  /** Admins can't reset their own second factor. Ask another admin. */
  'second-factor-own': 'failed_precondition',
  /** Passkeys need a console address with HTTPS and a host name. Set `http.publicUrl`. */
  'passkey-needs-host-name': 'failed_precondition',
  /** You have the maximum number of passkeys. Remove one first. */
  'passkeys-too-many': 'resource_exhausted',
  /** Too many logins are in progress. Try again in a few seconds. */
  'login-busy': 'resource_exhausted',
  /** The first-run link was already used. Log in instead. */
  'first-run-link-used': 'failed_precondition',
  /** The first-run link has expired or was replaced. `shoal console reset` prints a new one. */
  'first-run-link-outdated': 'permission_denied',
  /** There were too many attempts with first-run links. Try again in a minute. */
  'first-run-rate-limited': 'resource_exhausted',
  /** This isn't a valid name for a user. */
  'user-name-invalid': 'invalid_input',
  /** The user is disabled. Run `shoal user enable` first. */
  'user-is-disabled': 'failed_precondition',
  /** The single sign-on provider manages this user's role and password. */
  'user-from-provider': 'failed_precondition',
  /** You can't reset your own password. Change it on the console's Account page. */
  'own-password-reset': 'failed_precondition',
  /** The link is used, expired, replaced or incomplete. Ask an admin for a new one. */
  'invitation-invalid': 'permission_denied',
  /** A link's lifetime must be between 1 minute and 7 days. */
  'invitation-ttl-invalid': 'invalid_input',
  /** There is no such session. It may have ended. */
  'session-not-found': 'not_found',
  /** Give exactly one of a session ID, `--others`, `--user` and `--all`. */
  'sessions-not-selected': 'invalid_input',
  /** The password is too common or too simple. */
  'password-common': 'invalid_input',
  /** A user with this name already exists. Upper and lower case count as the same. */
  'user-exists': 'conflict',
  /** There is no such user. See `shoal user ls`. */
  'user-not-found': 'not_found',
  /** One admin who can log in with a password must remain. Add another one first. */
  'last-admin': 'failed_precondition',
  /** The scope is invalid. Write its names as in the spec. */
  'scope-invalid': 'invalid_input',
  /** These credentials don't belong to a user. Run `shoal login`. */
  'account-needed': 'failed_precondition',
  /** The password has fewer characters than the minimum. */
  'password-too-short': 'invalid_input',
  /** The password has more characters than the maximum. */
  'password-too-long': 'invalid_input',
  /** The password is too similar to a name, such as the user's. */
  'password-like-name': 'invalid_input',
  /** The request's body has missing or invalid fields. */
  'request-body-invalid': 'invalid_input',
  /** The console's files are missing. Install the package `shoal-controller`. */
  'console-not-installed': 'not_found',
  /** Too many event streams are open. Close other windows of the console. */
  'streams-too-many': 'resource_exhausted',
  /** The controller is shutting down. */
  'controller-stopping': 'unavailable',
  /** This controller is on standby, because another one manages the cluster. */
  'controller-standby': 'failed_precondition',
  /** Another process uses a port that the controller needs. */
  'controller-port-in-use': 'failed_precondition',
  /** The host doesn't have the address that the controller should listen on. */
  'controller-address-unavailable': 'failed_precondition',
  /** The controller's user isn't allowed to listen on this port. */
  'controller-port-not-permitted': 'failed_precondition',
  /** The controller can't listen on `grpc.listen`. The message has the cause. */
  'controller-listen-failed': 'failed_precondition',
  /** The controller can't start its gossip on `gossip.listen`. */
  'gossip-start-failed': 'failed_precondition',
  /** A value in `controller.yaml` is below its minimum. */
  'controller-setting-too-small': 'invalid_input',
  /** The controller's disk is full, so the change wasn't saved. */
  'controller-disk-full': 'resource_exhausted',
  /** No controller has this name. See `shoal controller ls`. */
  'controller-not-found': 'not_found',
  /** No other controller can take over as the leader. */
  'controller-no-successor': 'failed_precondition',
  /** A running controller has the same `name` in its `controller.yaml`. */
  'controller-name-in-use': 'failed_precondition',
  /** This controller was removed from the cluster. Turn it off, or add it again. */
  'controller-removed': 'failed_precondition',
  /** `controller.json` in the data directory is damaged. Delete it, and start again. */
  'controller-file-damaged': 'failed_precondition',
  /** The leader couldn't renew its lease in etcd. If that lasts, check etcd. */
  'leadership-unconfirmed': 'unavailable',
  /** etcd doesn't have this controller's cluster. Check `store.etcd`, or restore a backup. */
  'etcd-cluster-missing': 'failed_precondition',
  /** `cluster.name` differs from the name of the cluster in the data directory. */
  'cluster-name-mismatch': 'failed_precondition',
  /** The client presented no certificate from this cluster. */
  'client-certificate-missing': 'unauthenticated',
  /** The client's certificate belongs to another cluster. */
  'client-certificate-other-cluster': 'unauthenticated',
  /** The client's certificate was revoked, for example because its node was removed. */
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
  /** Only nodes may make this call, but an operator made it. */
  'nodes-only': 'permission_denied',
  /** The calling node isn't in the cluster. Enroll it with a new join token. */
  'node-not-enrolled': 'unauthenticated',
  /** The agent's first message lacks its greeting or its full report. */
  'agent-hello-invalid': 'invalid_input',
  /** The agent connected, but didn't send its first message in time. */
  'agent-hello-timeout': 'deadline_exceeded',
  /** A newer connection of the agent has replaced this one. */
  'agent-reconnected': 'unavailable',
  /** The node's certificate has expired. An admin can let it back in with `shoal node readmit`. */
  'node-readmission-needed': 'unauthenticated',
  /** The host has an expired, older certificate of the node. Remove the node, and enroll it again. */
  'node-certificate-outdated': 'unauthenticated',
  /** Two hosts have the same identity. On the copy, stop the agent and run `shoal agent reset`. */
  'node-cloned': 'conflict',
  /** There is no such node. See `shoal node ls`. */
  'node-unknown': 'not_found',
  /** This consumer already has an API key. Rotate it instead. */
  'consumer-exists': 'already_exists',
  /** No consumer with this name has an API key. See `shoal consumer ls`. */
  'consumer-unknown': 'not_found',
  /** The cluster has 10,000 consumers with API keys. */
  'consumer-limit-reached': 'resource_exhausted',
  /** A node with this name is already enrolled. */
  'node-name-taken': 'already_exists',
  /** An ephemeral node with this name is still running. The name is free once that is down. */
  'node-name-in-use': 'unavailable',
  /** The spec would give this ephemeral node data, or names it. */
  'node-not-ephemeral': 'failed_precondition',
  /** This name is reserved for the controller. */
  'node-name-reserved': 'already_exists',
  /** The node hasn't asked to move to that location. Set `node.site` in its `agent.yaml` first. */
  'node-move-not-pending': 'failed_precondition',
  /** The certificate has a former name. The agent renews it by itself. */
  'node-renamed': 'failed_precondition',
  /** The node can't be renamed until you change the spec as the hint says. */
  'node-rename-blocked': 'failed_precondition',
  /** A rollout, rename or change of address is in progress. */
  'node-change-blocked': 'conflict',
  /** The node runs a replicated service that knows it by name and address. Replace it there first. */
  'node-identity-fixed': 'failed_precondition',
  /** The agent runs another release than the controller. Upgrade the older one: `shoal upgrade`. */
  'node-agent-outdated': 'failed_precondition',
  /** The node can't use the new address. Nothing was changed. */
  'node-address-refused': 'failed_precondition',
  /** The node doesn't work at the new address, and returns to its previous one. */
  'node-address-undone': 'step_failed',
  /** The node's agent isn't connected to the controller. */
  'node-not-connected': 'unavailable',
  /** The node disconnected before it answered. */
  'node-disconnected': 'unavailable',
  /** The node didn't answer in time. */
  'node-timeout': 'deadline_exceeded',
  /** The node couldn't run the requested check. */
  'node-check-failed': 'step_failed',
  /** The node refused to repair its drift. The message says why. */
  'node-repair-refused': 'failed_precondition',
  /** A step failed during the repair of drift. */
  'node-repair-failed': 'step_failed',
  /** The node changed while it was being removed or renamed. Try again. */
  'node-record-busy': 'conflict',
  /** The node doesn't run this service. */
  'node-service-unknown': 'not_found',
  /** The service has no `count` of its own. */
  'service-not-scalable': 'failed_precondition',
  /** The newest revision has no such service. */
  'service-unknown': 'not_found',
  /** The service has no such report. `shoal service show` lists its reports. */
  'report-unknown': 'not_found',
  /** The whole node is drained, so you can't undrain a single service. */
  'node-drained-whole': 'failed_precondition',
  /** A location's name must have 1 to 63 lowercase letters, digits, hyphens and dots. */
  'site-name-invalid': 'invalid_input',
  /** No join token has this ID. See `shoal token ls`. */
  'join-token-unknown': 'not_found',
  /** The controller doesn't know the join token that the host presented. */
  'join-token-invalid': 'unauthenticated',
  /** The join token was revoked, or its creator is no longer an admin. */
  'join-token-revoked': 'unauthenticated',
  /** The join token has no uses left. Create another with `shoal token create`. */
  'join-token-used-up': 'unauthenticated',
  /** The join token has expired. Create another with `shoal token create`. */
  'join-token-expired': 'unauthenticated',
  /** The join token is for another location than the node's `node.site`. */
  'join-token-other-site': 'unauthenticated',
  /** The join token belongs to another cluster. */
  'join-token-other-cluster': 'unauthenticated',
  /** Too many hosts are enrolling with this token at once. Try again. */
  'enrolment-busy': 'unavailable',
  /** No spec has been applied yet. */
  'revision-none': 'not_found',
  /** There is no revision with this number. */
  'revision-unknown': 'not_found',
  /** The revision was removed by [`retention.revisions`](docs/reference/spec.md#old-revisions). */
  'revision-removed': 'not_found',
  /** Another revision was committed at the same time. */
  'revision-race': 'conflict',
  /** The spec exceeds its size limit. */
  'spec-too-large': 'invalid_input',
  /** The spec's `cluster` isn't the name of this cluster. */
  'spec-other-cluster': 'invalid_input',
  /** An image has an invalid name, doesn't exist, is private, or is for another architecture. */
  'spec-image-unusable': 'invalid_input',
  /** The upload has over 1 GiB, or is a folder that is too large for nodes to unpack. */
  'upload-too-large': 'invalid_input',
  /** The controller's disk is full, or uploads have reached `uploads.maxBytes`. */
  'upload-no-space': 'failed_precondition',
  /** Only part of the upload has arrived. Repeat the command to send the rest. */
  'upload-incomplete': 'unavailable',
  /** The upload's size or checksum differs from the announced one. Upload it again. */
  'upload-damaged': 'invalid_input',
  /** The upload's name ends like an archive's, but its content is something else. */
  'upload-not-archive': 'invalid_input',
  /** The controller has no such upload. See `shoal upload ls`. */
  'upload-missing': 'not_found',
  /** The upload can't be removed, because a revision uses it. */
  'upload-in-use': 'failed_precondition',
  /** This service takes no uploads. */
  'upload-unsupported': 'failed_precondition',
  /** The registry of a new image gave no usable answer. */
  'registry-unavailable': 'failed_precondition',
  /** The change [removes or reverts something](docs/reference/spec.md#outdated-files). Confirm it. */
  'apply-unconfirmed': 'conflict',
  /** A new service [replaces one with data](docs/guides/rename-service.md#replace-a-service), and would start empty. */
  'service-replaced': 'invalid_input',
  /** The service can't be [renamed](docs/guides/rename-service.md) now, or not by a command. The message says why. */
  'service-rename-blocked': 'failed_precondition',
  /** The last change isn't the one that runs, or nothing ran before it. */
  'undo-impossible': 'failed_precondition',
  /** The change would start an old version of a service on data that a task has migrated since. */
  'release-migrated': 'conflict',
  /** An undo or a restore would bring back a value of a secret that has been replaced since. */
  'secret-replaced': 'conflict',
  /** The change adds a link that needs the [tunnel](docs/guides/encryption.md), which is still starting. Try again. */
  'encryption-pending': 'unavailable',
  /** The change adds a link that needs the [tunnel](docs/guides/encryption.md#if-the-trial-fails), which can't start. */
  'encryption-blocked': 'failed_precondition',
  /** The program to adopt isn't running on the node. */
  'adoption-nothing-found': 'not_found',
  /** The program isn't a systemd unit, or its configuration is invalid or too large. */
  'adoption-impossible': 'failed_precondition',
  /** The node would refuse the proposed spec. Nothing was changed. */
  'adoption-refused': 'failed_precondition',
  /** The host or the spec has changed since the proposal. Start the adoption again. */
  'adoption-outdated': 'conflict',
  /** A YAML anchor shares this value with other places. Edit the spec by hand. */
  'spec-edit-blocked': 'failed_precondition',
  /** Your change is based on an older revision. Review the newer one, and try again. */
  'spec-outdated': 'conflict',
  /** Your change is based on a revision that doesn't exist yet. */
  'base-revision-unknown': 'conflict',
  /** The spec uses a blueprint that the controller doesn't have. */
  'spec-blueprint-missing': 'invalid_input',
  /** The spec uses a secret that isn't set. Set it with `shoal secret set`. */
  'spec-secret-missing': 'invalid_input',
  /** Blueprints on the controller's disk have mistakes. */
  'blueprints-invalid': 'invalid_input',
  /** You aren't allowed to add a blueprint with this name. */
  'blueprint-not-granted': 'permission_denied',
  /** There is no such blueprint. See `shoal blueprint ls`. */
  'blueprint-unknown': 'not_found',
  /** To remove a blueprint, name its version too. */
  'blueprint-version-missing': 'invalid_input',
  /** This version already exists with other content. Give the blueprint a new version. */
  'blueprint-version-taken': 'already_exists',
  /** Only blueprints that were uploaded can be removed. */
  'blueprint-not-uploaded': 'failed_precondition',
  /** The blueprint can't be removed, because the newest revision uses it. */
  'blueprint-in-use': 'failed_precondition',
  /** The spec names the version of the service's blueprint. Remove the `@` and the number there. */
  'blueprint-pinned': 'failed_precondition',
  /** The controller makes no changes at the moment. `shoal status` shows why. */
  'controller-on-hold': 'failed_precondition',
  /** A system update, upgrade or restart must end first. */
  'maintenance-in-progress': 'conflict',
  /** An upgrade can't start until the rollout in progress has ended. */
  'maintenance-blocked': 'conflict',
  /** No maintenance is in progress, so there is nothing to abort. */
  'maintenance-none': 'failed_precondition',
  /** Several maintenance runs are in progress, and the request doesn't name one. */
  'maintenance-ambiguous': 'failed_precondition',
  /** There is no such maintenance run. */
  'maintenance-unknown': 'not_found',
  /** No node is ahead of the controller, so there is nothing to decide. */
  'recovery-not-needed': 'failed_precondition',
  /** No connected node has a usable copy of the newer state. */
  'recovery-copy-missing': 'failed_precondition',
  /** The request to test has an invalid URL, header or client address. */
  'route-request-invalid': 'invalid_input',
  /** No load balancer has this name, or serves the URL's scheme and port. */
  'route-balancer-missing': 'not_found',
  /** There has been no rollout yet. */
  'rollout-none': 'not_found',
  /** This revision has no rollout. */
  'rollout-unknown': 'not_found',
  /** Several rollouts are running, so the request must name one. */
  'rollout-ambiguous': 'failed_precondition',
  /** Too many changes are waiting for their turn. */
  'rollout-queue-full': 'resource_exhausted',
  /** Only the last rollout of a service can be changed. */
  'rollout-not-newest': 'conflict',
  /** The rollout changed at the same time. Check it, and try again. */
  'rollout-changed': 'conflict',
  /** The rollout isn't running, so it can't be paused. */
  'rollout-not-running': 'failed_precondition',
  /** The rollout isn't paused, so it can't be resumed. */
  'rollout-not-paused': 'failed_precondition',
  /** The rollout isn't waiting for promotion. */
  'rollout-not-awaiting-promotion': 'failed_precondition',
  /** The canary answers worse than before the change. */
  'rollout-canary-bad': 'failed_precondition',
  /** Only a version that was refused for its answers after its task had run can be accepted. */
  'rollout-nothing-to-accept': 'failed_precondition',
  /** The rollout has no failure to retry. */
  'rollout-nothing-to-retry': 'failed_precondition',
  /** The rollout has succeeded or was superseded, so it can't be aborted. */
  'rollout-nothing-to-abort': 'failed_precondition',
  /** The rollout's changes are already being undone. */
  'rollout-already-undoing': 'failed_precondition',
  /** The rollout's changes are already undone. */
  'rollout-already-undone': 'failed_precondition',
  /** The rollout has already ended. */
  'rollout-ended': 'failed_precondition',
  /** The CA for services doesn't exist until you add its first certificate. */
  'certificate-ca-missing': 'not_found',
  /** A node asked for a certificate that none of its services uses. */
  'certificate-not-for-node': 'permission_denied',
  /** There is no such secret. See `shoal secret ls`. */
  'secret-unknown': 'not_found',
  /** The secret can't be removed, because the newest revision uses it. */
  'secret-in-use': 'failed_precondition',
  /** The revision can't be restored, because a secret value that it needs was removed. */
  'secret-value-removed': 'failed_precondition',
  /** The file wasn't encrypted by SOPS, or has a value that can't be a secret. */
  'secret-file-invalid': 'invalid_input',
  /** The encrypted file was edited without `sops`. */
  'secret-file-altered': 'invalid_input',
  /** The file isn't encrypted for the key that `shoal secret recipient` prints. */
  'secret-file-foreign': 'invalid_input',
  /** A secret that the request would create (`newSecrets`) already exists. */
  'secret-exists': 'conflict',
  /** The cluster has the maximum number of secrets. Remove unused ones. */
  'secrets-too-many': 'resource_exhausted',
  /** The controller's file `secrets.key` is missing. */
  'secrets-key-missing': 'failed_precondition',
  /** `secrets.key` isn't the key that the secrets were encrypted with. */
  'secrets-key-wrong': 'failed_precondition',
  /** `secrets.key` is damaged. Restore it, and restart the controller. */
  'secrets-key-damaged': 'failed_precondition',
  /** This isn't a valid name for a certificate. */
  'certificate-name-invalid': 'invalid_input',
  /** Names in `peers.shoal.internal` identify replicated services, so no other certificate can have one. */
  'certificate-host-reserved': 'invalid_input',
  /** There is no such certificate. See `shoal certificate ls`. */
  'certificate-unknown': 'not_found',
  /** Somebody else changed the certificate at the same time. */
  'certificate-changed': 'conflict',
  /** The cluster has the maximum number of certificates. Remove unused ones. */
  'certificates-too-many': 'resource_exhausted',
  /** The certificate can't be removed, because a service uses it. */
  'certificate-in-use': 'failed_precondition',
  /** Shoal can't renew an imported certificate. Add the new files under the same name. */
  'certificate-not-renewable': 'failed_precondition',
  /** The certificate has no previous version to return to. */
  'certificate-no-previous': 'failed_precondition',
  /** The file is damaged, or isn't in the format PEM, DER, PKCS#12 or PKCS#7. */
  'certificate-file-invalid': 'invalid_input',
  /** The file is encrypted, and no password was given. */
  'certificate-password-needed': 'invalid_input',
  /** The password doesn't open the file. */
  'certificate-password-wrong': 'invalid_input',
  /** The files contain no certificate. A signing request (`.csr`) isn't one. */
  'certificate-not-in-files': 'invalid_input',
  /** The files contain several certificates with their keys. Add each under its own name. */
  'certificate-ambiguous': 'invalid_input',
  /** The files contain no private key for the certificate. */
  'certificate-key-missing': 'invalid_input',
  /** The private key doesn't belong to the certificate. */
  'certificate-key-mismatch': 'invalid_input',
  /** An intermediate certificate, or the root of a private CA, is missing. */
  'certificate-chain-incomplete': 'invalid_input',
  /** The certificate has expired, according to the controller's clock. */
  'certificate-validity-ended': 'invalid_input',
  /** The certificate isn't valid yet, according to the controller's clock. */
  'certificate-validity-ahead': 'invalid_input',
  /** The certificate doesn't cover a host name that it is needed for. */
  'certificate-other-host': 'invalid_input',
  /** The certificate is for a CA or a client, or has no host names. */
  'certificate-not-for-servers': 'invalid_input',
  /** The certificate has more than 1,000 names or 30,000 bytes. */
  'certificate-too-large': 'invalid_input',
  /** The certificate's key or a signature is so weak that servers or clients refuse it. */
  'certificate-too-weak': 'invalid_input',
  /** The action's command failed. The hint has the end of its output. */
  'action-failed': 'step_failed',
  /** Another action of the service is running on that node. */
  'action-in-progress': 'conflict',
  /** Contact with the node was lost. Check the service before you repeat the action. */
  'action-outcome-unknown': 'unavailable',
  /** A parameter of the action is wrong. `shoal service run SERVICE` lists them. */
  'action-parameter-invalid': 'invalid_input',
  /** The action needs a confirmation. Add `--yes`. */
  'action-unconfirmed': 'conflict',
  /** The service has no such action. `shoal service run SERVICE` lists its actions. */
  'action-unknown': 'not_found',
  /** The service has no such task. See `shoal task ls`. */
  'task-unknown': 'not_found',
  /** There is no such run. `shoal task runs SERVICE` lists those that are kept. */
  'task-run-unknown': 'not_found',
  /** A task only takes arguments with `arguments: true`, and at most 8 KiB of text. */
  'task-arguments-invalid': 'invalid_input',
  /** Only a task with `input: true` takes input, and it only runs with `shoal task run`. */
  'task-input-invalid': 'invalid_input',
  /** The task, or a rollout that it is part of, is in progress. Wait for it. */
  'task-in-progress': 'conflict',
  /** Only a run that has ended with an unknown result can be resolved. */
  'task-not-unknown': 'failed_precondition',
  /** A [migration](docs/guides/migrations.md) has run, so the old version may not work. Correct the spec. */
  'rollout-after-task': 'failed_precondition',
  /** Shoal can't choose a node. Name one with `--node`, or wait until one is online. */
  'service-node-needed': 'failed_precondition',
  /** The service is still on those nodes. Remove it there, and wait for the rollout. */
  'service-purge-blocked': 'failed_precondition',
  /** The node can't carry out the request now. The message says why. */
  'service-request-failed': 'failed_precondition',
  /** No set of signing keys has this name. See `shoal key ls`. */
  'signing-key-unknown': 'not_found',
  /** The signing keys changed at the same time. Check them, and try again. */
  'signing-key-changed': 'conflict',
  /** The signing keys can't be removed while the spec declares them or a node uses them. */
  'signing-key-in-use': 'failed_precondition',
  /** The set already has 32 keys. Wait until the oldest is removed. */
  'signing-keys-too-many': 'resource_exhausted',
  /** Gossip isn't encrypted, so there are no keys. See `gossip.encrypt`. */
  'gossip-not-encrypted': 'failed_precondition',
  /** The gossip keys changed at the same time. Check them, and try again. */
  'gossip-keys-changed': 'conflict',
  /** The maximum number of gossip keys is installed. Remove an unused one. */
  'gossip-keys-too-many': 'resource_exhausted',
  /** No gossip key has this fingerprint. */
  'gossip-key-unknown': 'not_found',
  /** Several fingerprints begin with these digits. Give more of them. */
  'gossip-key-ambiguous': 'invalid_input',
  /** The primary gossip key can't be removed. Use another one first. */
  'gossip-key-primary': 'failed_precondition',
  /** The key can't be used yet, because some members don't have it. */
  'gossip-key-not-everywhere': 'failed_precondition',
  /** The key can't be removed, because some members still need it. */
  'gossip-key-in-use': 'failed_precondition',
  /** Messages with this key may still be in transit. The hint says how long to wait. */
  'gossip-key-recently-used': 'failed_precondition',
  /** A rotation of the gossip key is already in progress. */
  'gossip-key-rotation-running': 'conflict',
  /** No rotation of the gossip key is in progress. */
  'gossip-key-rotation-none': 'failed_precondition',
  /** The rotation can't be aborted, because every member already uses the new key. */
  'gossip-key-rotation-finishing': 'failed_precondition',
  /** The license allows no further node. */
  'license-node-limit': 'resource_exhausted',
  /** The license allows no further location, for a node or for a spec's services. */
  'license-site-limit': 'resource_exhausted',
  /** No license is installed. */
  'license-none': 'not_found',
  /** No license with this ID is installed. */
  'license-unknown': 'not_found',
  /** Several licenses are installed. Name one by its ID. */
  'license-ambiguous': 'failed_precondition',
  /** The maximum number of licenses is installed. Remove an old one. */
  'licenses-too-many': 'resource_exhausted',
  /** The controller can't grant a lease, because it can't write its state. See its log. */
  'lease-not-granted': 'unavailable',
  /** The head must be `NUMBER:HASH`, as `shoal audit verify` prints it. */
  'audit-head-invalid': 'invalid_input',
  /** Retention has deleted the entry of this head. Use a newer head. */
  'audit-head-expired': 'not_found',
  /** The audit log is intact, so there is nothing to accept. */
  'audit-intact': 'failed_precondition',
  /** The settings for a syslog server are invalid. */
  'syslog-settings-invalid': 'invalid_input',
  /** The same change was refused 100 times in a minute. Check your rights with `shoal whoami`. */
  'refused-too-often': 'resource_exhausted',
  /** A receiver of alerts can't be reached, or refused the message. */
  'alert-not-sent': 'unavailable',
  /** No [receivers of alerts](docs/guides/alerts.md) are configured. */
  'alert-receivers-none': 'failed_precondition',
  /** Somebody has changed the settings since the version in `basedOn`. Load them again. */
  'setting-changed': 'conflict',
  /** Somebody has changed it since the state in `basedOn` or `unchangedSince`. Load it again. */
  'changed-meanwhile': 'conflict',
  /** No incident has this ID. Only the last 100 that have ended are kept. */
  'incident-not-found': 'not_found',
  /** No silence has this ID. It may have ended. */
  'silence-not-found': 'not_found',
  /** A cluster can have 200 silences at a time. */
  'silence-limit-reached': 'resource_exhausted',
  /** This setting is in `controller.yaml`, so it can only be changed there. */
  'setting-fixed': 'failed_precondition',
  /** Only `controller.yaml` may name a file or another folder of the host. */
  'setting-names-path': 'invalid_input',
  /** You can't change single sign-on while logged in with it. Log in with a password. */
  'sso-needs-local-admin': 'failed_precondition',
  /** `underAttack.providers` in `controller.yaml` lists no protection provider. */
  'providers-none': 'failed_precondition',
  /** A protection provider hasn't confirmed the switch yet. The controller keeps trying. */
  'provider-not-switched': 'unavailable',
  /** The regular expression is too long. */
  'pattern-too-long': 'invalid_input',
  /** The pattern isn't a valid regular expression. */
  'pattern-invalid': 'invalid_input',
  /** Back references and look-around aren't supported. */
  'pattern-unsupported': 'invalid_input',
  /** The pattern has a nested repetition, such as `(a+)+`, which could take too long. */
  'pattern-nested-repeat': 'invalid_input',
  /** The regular expression took too long. Simplify it, or search for words. */
  'pattern-too-slow': 'invalid_input',
  /** The search has an unclosed quote, or a comparison without a number. */
  'log-search-invalid': 'invalid_input',
  /** A file with stored log lines can't be read. Check the controller's disk. */
  'log-file-damaged': 'failed_precondition',
  /** The answer would be too large. Ask for fewer nodes, metrics or points. */
  'stats-too-many-points': 'resource_exhausted',
  /** A controller's logs and metrics can't be copied while it receives more. Let it step down. */
  'history-changing': 'failed_precondition',
  /** A request to copy logs and metrics names a file or part that this controller doesn't have. */
  'history-invalid': 'invalid_input',
  /** The storage for logs and metrics is closed, because the controller is stopping. */
  'telemetry-closed': 'unavailable',
  /** The client fell too far behind a stream. Read the current state, and watch again. */
  'reader-too-slow': 'resource_exhausted',
  /** The changes since that revision are no longer kept. Read the current state instead. */
  'store-changes-dropped': 'not_found',
  /** The file isn't a Shoal backup. Don't unpack or decrypt a backup before you use it. */
  'backup-invalid': 'invalid_input',
  /** The backup was changed, or is incomplete. */
  'backup-damaged': 'invalid_input',
  /** A restore drill has failed, had no room, or wasn't tried. Its line in the output says why. */
  'drill-failed': 'failed_precondition',
  /** A newer version of Shoal made the backup. Install that version first. */
  'backup-newer': 'failed_precondition',
  /** The backup is from another cluster than the one that this controller manages. */
  'backup-other-cluster': 'failed_precondition',
  /** `secrets.key` is missing or wrong, so the backup couldn't restore the secrets. */
  'backup-incomplete': 'failed_precondition',
  /** No recently downloaded backup has this checksum. */
  'backup-unknown': 'not_found',
  /** The backup can't be opened without the key from `shoal backup key`. */
  'backup-key-missing': 'invalid_input',
  /** The text isn't a backup key, which begins with `AGE-SECRET-KEY-1`. */
  'backup-key-invalid': 'invalid_input',
  /** The backup was made with another key. */
  'backup-key-wrong': 'permission_denied',
  /** The controller can't use the folder for backups. */
  'backup-folder-unusable': 'failed_precondition',
  /** The S3 server refused the request. Check the bucket, region and keys in `backup.s3`. */
  'backup-storage-refused': 'failed_precondition',
  /** The S3 server is unreachable or failing. Check `backup.s3.url` and the network. */
  'backup-storage-unavailable': 'unavailable',
  /** The cluster was moved to another store than the one in `controller.yaml`. */
  'store-moved': 'failed_precondition',
  /** The copy to etcd isn't complete. If the command was interrupted, run it again. */
  'store-move-unfinished': 'failed_precondition',
  /** `store.etcd` is set, but the data is in the embedded store. See `shoal controller migrate`. */
  'store-not-migrated': 'failed_precondition',
  /** The copy of the store differs from its source, and won't be used. */
  'store-copy-differs': 'failed_precondition',
  /** The command needs a cluster that is stored in etcd. */
  'store-not-etcd': 'failed_precondition',
  /** The store has no cluster to move or join. */
  'store-source-empty': 'failed_precondition',
  /** The command would overwrite another cluster. Nothing was changed. */
  'store-target-occupied': 'failed_precondition',
  /** The controller must be stopped first. */
  'controller-running': 'failed_precondition',
  /** The leader can't be removed. Run `shoal controller step-down` first. */
  'controller-leading': 'failed_precondition',
  /** Removing this controller would lose its logs and metrics. Start it, or add `--force`. */
  'controller-has-history': 'failed_precondition',
  /** The cluster's settings name files that the new controller lacks. Copy them to its host. */
  'controller-files-missing': 'failed_precondition',
  /** The command can't change the controller's configuration or data. Run it as root. */
  'controller-files-not-permitted': 'permission_denied',
  /** The restore has no access to the files. Run it as root, and check their owner. */
  'restore-not-permitted': 'permission_denied',
  /** The data is restored, but you must restart the controller to use it. */
  'restore-unfinished': 'failed_precondition',
  /** `store.etcd`, or a file that it names, is invalid. */
  'etcd-settings-invalid': 'invalid_input',
  /** No member of etcd answers. */
  'etcd-unreachable': 'unavailable',
  /** Half or more of etcd's members are down. */
  'etcd-no-quorum': 'unavailable',
  /** etcd is [over its space quota](docs/reference/notices.md#etcd-full). */
  'etcd-full': 'resource_exhausted',
  /** etcd compacted its history during a long read. Try again. */
  'etcd-compacted': 'unavailable',
  /** The controller's client certificate for etcd has expired. */
  'etcd-certificate-expired': 'unavailable',
  /** The user or password for etcd is wrong, or the user has no right to the prefix. */
  'etcd-access-denied': 'failed_precondition',
  /** Another cluster or program uses `store.etcd.prefix`. */
  'etcd-prefix-taken': 'failed_precondition',
  /** etcd has a value under the prefix that this cluster can't decrypt. */
  'etcd-value-foreign': 'failed_precondition',
  /** This controller's lease in etcd has expired. */
  'etcd-lease-expired': 'unavailable',
  /** etcd refused a request, for example because its limits are below the defaults. */
  'etcd-refused': 'failed_precondition',
  /** A former or outdated leader tried to write. Nothing was changed; try again. */
  'etcd-fenced': 'unavailable',
  /** etcd stopped answering during a write. Check the result before you repeat the change. */
  'etcd-write-unknown': 'deadline_exceeded',
  /** A newer version of Shoal has converted the data. Install that version again. */
  'store-format-newer': 'failed_precondition',
  /** The controller has already closed its store. */
  'store-closed': 'failed_precondition',
  /** A key in the store would be empty, too long, or contain a NUL character. */
  'store-key-invalid': 'invalid_input',
  /** A transaction writes the same key twice. */
  'store-key-repeated': 'invalid_input',
  /** A value exceeds the store's size limit. */
  'store-value-too-large': 'invalid_input',
  /** A request to list the store's entries has an invalid limit. */
  'store-limit-invalid': 'invalid_input',
  /** An entry kept changing while it was being written. Try again. */
  'store-write-race': 'conflict',
} as const;
