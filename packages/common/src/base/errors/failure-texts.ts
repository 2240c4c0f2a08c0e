/**
 * The wording of each failure of a change, by its code. `{name}` is an argument, and `{cause}` is the text of the parts
 * before this one. Codes and the names of their arguments are stored and sent, so they never change.
 */
export const failureTexts = {
  // Health, rehearsal and traffic
  'not-healthy': 'not healthy within {deadline}: {detail}',
  'no-longer-healthy': 'no longer healthy: {detail}',
  'process-ended-at-start': 'the process ended right after its start',
  'process-ended': "the process of {service} didn't stay up",
  'out-of-memory': 'the process of {service} was killed: {detail}',
  'process-replaced': 'the process of {service} was replaced by another one (pid {before}, now {now})',
  'copy-failed': 'the second copy, which must listen on port {port}, failed: {cause}',
  'proxy-not-ready': '{detail}',
  'rehearsal-worse': '{detail}',
  'nothing-served':
    'the new service served no request within {deadline}: {detail}. If that is intended, set healthPath to a path that works',
  'balancer-refuses':
    'the load balancer refuses all connections at {origins}. Let it listen on that address; for IPv6, set ipv6: true',
  'backends-lost': '{detail}',
  'port-closed': '{origin} no longer answers, and the service had {requests} requests in the last minute',
  'requests-failed': '{detail}',
  'requests-slower': '{detail}',
  'requests-hung': '{detail}',
  'answers-changed': '{detail}',
  'answers-broken': '{detail}',

  // The controller's watch
  'requests-stopped':
    'it answered no request in {time}, while the other backends did; it had {before} in the minute before the change',
  'keeps-crashing': 'it has crashed {times} times since the change',
  'last-exit': '{cause} ({exit})',
  'became-unhealthy': 'it is unhealthy: {detail}',
  'not-verified': 'not verified: {detail}',
  'seen-by-balancers': '{balancers} saw: {cause}',
  'caller-broken': 'the new version of {service} broke its caller {caller}: {detail}',
  'cause-unclear': '{cause}; but {detail}',

  // Guards and tasks
  'restart-refused': 'the restart was refused, because {detail}. Bring another node back first',
  'drain-missed':
    'it was left running, because {detail}. Start or repair the agent of that node, or shut its host down',
  'task-refused': '{detail}',
  'hand-over-refused': 'the {change} was refused: {detail}',
  'task-record-deleted': 'the record of the task {task} was deleted',
  'task-result-unknown':
    'the result of the task {task} is unknown: {detail}. See: shoal task show {service} {run}',
  'task-failed': 'the task {task} failed: {detail}',
  'trial-failed': '{detail}. The real data is unchanged',
  'trial-broke-old':
    '{detail}. The real data is unchanged. To migrate it anyway, with errors until all nodes have the new release: shoal rollout accept',

  // The change as a whole
  abandoned: 'another revision was requested, so this one was abandoned',
  'interrupted-too-often': 'the agent was interrupted {times} times during this attempt',
  'offer-refused': '{detail}',
  'compile-failed': '{detail}',
  'upgrade-needed': 'It gets no new manifest until the {side} is upgraded. Run: shoal upgrade',
  'deadline-offline': "It lost its connection and didn't reconnect within {limit} of the offer",
  'deadline-retrying': 'It still failed after {attempts} attempts: {detail}',
  'deadline-passed': "It didn't finish within {limit} (rollout.nodeDeadline). {detail}",
  'deadline-extended-passed':
    "It didn't finish within {limit} (rollout.nodeDeadline) and {extra} for the timeouts of its services. {detail}",
  'refused-by-controller': '{detail}',
  'rollback-failed': '{cause}. Rollback failed: {service}/{step}: {detail}',
  'rollback-also-failed': '{cause}; {service}/{step}: {detail}',
  'rollback-not-working': '{cause}; {service}: {detail}',
  'version-kept':
    '{cause}. {services} keeps the new version on this node, because the old one may not work after its task',
  'kept-drained': '{cause}. {service} is drained while other instances serve',

  // Before the first step
  'render-failed': '{detail}',
  'services-conflict': '{detail}',
  'proxy-needs-systemd': '"via: proxy" needs systemd, but this agent has "supervisor: process"',
  'firewall-failed': "its ports would be open, because the firewall's rules can't be loaded: {detail}",
  'tasks-need-systemd': 'tasks need the supervisor systemd',
  'certificate-not-sent':
    'the controller didn\'t send certificate "{name}". Check that it exists (shoal certificate ls), and look for errors in the controller\'s log',
  'certificate-not-issued': '{detail}',
  'signing-key-not-sent':
    'the controller didn\'t send signing key "{name}". Check that it exists (shoal key ls), and look for errors in the controller\'s log',

  // What the controller provides
  'controller-unreachable': "the controller can't be reached",
  'controller-package-checksum':
    'the controller\'s copy of package "{name}" doesn\'t match its checksum. Replace it with "shoal package fetch" or "shoal package add"',
  'controller-image-missing':
    "the controller's archive of image {image} is missing or unreadable. Add it again on the controller's host: shoal image add FILE",
  'controller-image-damaged':
    "the controller's archive of image {image} is cut short or damaged. Add it again on the controller's host: shoal image add FILE",
  'upload-missing': "can't get {name}: {detail}",

  // Steps
  'still-differs': 'the step was applied, but its check still finds a difference: {detail}',
  'config-invalid': 'the new {path} is invalid: {detail}',
  'certificate-invalid': '{cause}. {detail}',
  'step-timeout': 'the step took longer than its timeout of {timeout}',
  'step-timeout-waiting': 'the step took longer than its timeout of {timeout}: {cause}',
  'port-in-use': '{detail}',
  'package-refused': '{detail}',
  'package-lookup-failed': '{detail}',
  'package-manager-failed': '{detail}',
  'download-failed': '{detail}',
  'controller-packages-unavailable': "{cause}. The controller's packages are unavailable, too",
  'port-address-missing':
    "{port} can't be opened at {address}, because this host doesn't have that address. Behind NAT, use a version of the blueprint that listens on node.listenAddress. For a floating address, set the sysctl ip_nonlocal_bind.",
  'port-needed-twice':
    '{port} is needed by two services, "{other}" and "{service}". Give one of them another port.',
  'port-still-in-use':
    '{port} is still in use by the service "{other}" ({process}) when "{service}" needs it. Choose another port, or change "{other}" first.',
  'accounts-unreadable': "getent can't read the {database} database",
  'adopted-config-invalid': '{what} is invalid: {detail}',
  'adopted-needs-systemd': 'adopted services need the supervisor systemd',
  'adopted-not-running': "{unit} doesn't run {program} on this host. Install and start it first",
  'adopted-file-outside': '{path} is outside the configuration directories of {program}',
  'adopted-files-differ':
    "this host differs from the spec in {paths}, and an adoption changes no files. To keep the host's files, run shoal host adopt again. To replace them, set the parameter overwrite: true",
  'adopted-not-reloaded':
    "{unit} started no new workers, so it didn't load the new configuration. A port may be in use: check its log",
  'package-manager-busy': '{manager} is in use by {holder}',
  'apt-missing': "package steps need apt, which this host doesn't have",
  'archive-rejected': '{source} was rejected: {detail}',
  'archive-unreadable': "{source} can't be read: {detail}",
  'not-a-directory': "{path} exists and isn't a directory",
  'archive-target-in-use':
    "{path} isn't empty and wasn't created by an archive step. Choose a directory that nothing else uses",
  'archive-missing': "archive {source} doesn't exist",
  'archive-checksum': '{source} has the SHA-256 {found}, expected {expected}',
  'archive-no-space':
    'no space left on the disk: {source} unpacks to {bytes} bytes, {directory} has {free} free',
  'archive-not-unpacked': "{source} can't be unpacked: {detail}",
  'archive-incomplete': '{source} doesn\'t contain {path}, which the step names under "creates"',
  'package-removes-others': 'installing package "{name}" would remove {others}, which can\'t be undone',
  'package-version-gone':
    'this host\'s dnf repositories no longer have the installed version of package "{name}", so the change couldn\'t be undone. Add a repository that has it, or run on the host: dnf install {wanted}',
  'download-needs-controller': '{source} needs a controller. On a standalone host, use a URL',
  'not-a-file': "{path} exists and isn't a file",
  'download-checksum': '{source} has the SHA-256 {found}, expected {expected}. It was not installed',
  'hosts-not-text': '{path} is binary or UTF-16, expected plain text',
  'hosts-too-large': '{path} is larger than {limit} bytes',
  'check-timeout': 'the check of {step} took longer than {seconds} s',
  'download-too-large': '{source} has {bytes} bytes, the limit is {limit} (maxBytes)',
  'download-no-space':
    'no space left on the disk: {source} needs {needed} MB, {directory} has {free} MB free',
  'download-exceeds-limit': '{source} has more than {limit} bytes (maxBytes)',
  'validator-missing': "the program that validates {path} isn't installed",
  'group-id-differs':
    'group {name} has the id {found}, expected {expected}. Changing it would leave files with the old id',
  'group-id-taken': "group {name} can't have the id {id}: group {holder} has it",
  'hosts-conflict': '{path} has a conflicting entry: {entry}. Remove it, or change the step',
  'download-refused': '{url} answered {status}',
  'redirect-loop': '{url} redirects more than {limit} times',
  'redirect-invalid': '{url} redirects to an invalid URL',
  'redirect-refused': "{url} redirects from {from} to {to}, which isn't allowed",
  'dpkg-missing': "package steps need Debian packages (apt), which this host doesn't have",
  'package-backup-failed': "{detail}. Without a backup this change can't be undone",
  'not-a-link': '{path} exists and is not a link or file',
  'program-missing': "{program} isn't installed",
  'selinux-boolean-unknown': 'this host\'s SELinux policy has no boolean "{name}"',
  'selinux-label-failed': "can't set the SELinux label of {path}: {detail}",
  'selinux-port-taken':
    'port {port} has the SELinux type {found} on this host, expected {expected}. Choose another port, or run: semanage port -d -p tcp {port}',
  'unit-masked': '{unit} is masked. To unmask it: systemctl unmask {unit}',
  'archive-special-file': 'the archive was rejected: {path} is not a file, directory or link',
  'archive-too-many-entries': 'the archive was rejected: it has more than {limit} entries (maxEntries)',
  'archive-too-large': 'the archive was rejected: it unpacks to more than {limit} bytes (maxBytes)',
  'archive-hard-link': 'the archive was rejected: {path} is a hard link to a file outside',
  'user-id-differs':
    'user {name} has the id {found}, expected {expected}. Changing it would leave files with the old id',
  'wait-timeout': 'timed out after {timeout}: {detail}',
  'command-failed': '{detail}',
  other: '{detail}',

  // Files, images and processes
  'account-missing': '{kind} "{name}" doesn\'t exist on this host',
  'directory-missing': "directory {directory} doesn't exist. Create it with a directory step before this one",
  'path-contains-agent-data': "unsafe path: {path} contains the agent's own data directory {directory}",
  'path-protected': 'unsafe path: {path} is in {directory}',
  'path-in-agent-data': "unsafe path: {path} is in the agent's own data directory {directory}",
  'path-foreign-link':
    'unsafe path: {path} goes through the link {link}, which belongs to another user (id {id})',
  'mount-hung': "the mount {path} doesn't answer. Start its server, or unmount it with umount --lazy",
  'path-link-loop': 'unsafe path: {path} goes through too many links',
  'path-leaves-archive':
    'unsafe path: {path} goes through a link that leads out of the archive in {directory}',
  'image-no-space':
    'not enough disk space for image {image}: {detail}. Free up space, or use a smaller image',
  'image-architecture-missing':
    'the controller has image {image} only for {found}, but this host is {expected}. Add its archive for {expected}: shoal image add FILE',
  'image-platform-differs': 'image {image} is built for {found}, but this host is linux/{expected}',
  'image-pull-terminated': 'podman was terminated while it pulled image {image}',
  'image-needs-controller': 'image {image} is on the controller, but this host has none',
  'image-id-differs': 'the archive of image {image} has the id {found}, expected {expected}',
  'podman-stopped': 'podman was stopped',
  'podman-missing':
    "podman isn't installed. Containers need podman {needed} or later, as in Debian 12 and Ubuntu 24.04",
  'podman-too-old':
    'podman {version} is too old. Containers need podman {needed} or later, as in Debian 12 and Ubuntu 24.04',
  'image-pull-failed': 'pulling image {image} failed',
  'command-undefined': 'service {service} has no command for the process supervisor',
  'start-cancelled': 'the start was cancelled',
  'start-failed': "{program} couldn't be started",
  'program-ended': "{program} didn't stay up: {detail}",
  'systemd-missing': 'this host has no systemd (systemctl was not found)',
  'unit-state-unknown': "systemd can't show the state of {unit}: {detail}",
  'unit-undefined': 'service {service} has no unit for the systemd supervisor',

  // Additions to any cause
  detail: '{cause}: {detail}',
  'other-addition': '{cause}{detail}',
  'last-output': '{cause}; last output: {line}',
  'disk-full': '{cause}',
  sandbox: '{cause}; {advice}',
  'can-drain': '{cause}, or accept the downtime: shoal node drain {node} --service {service}',
  'can-fetch-package': '{cause}. To serve it from the controller, run there: shoal package fetch {name}',
  'can-accept': {
    apply:
      '{cause}. If that is intended, apply it with --accept {path}, or add "{path}" to rollout.gate.accept in the spec',
    git: '{cause}. If that is intended, run shoal git retry --accept {path}, or add "{path}" to rollout.gate.accept in the spec',
    maintenance: '{cause}. If that is intended, add "{path}" to rollout.gate.accept in the spec',
  },
} as const;
