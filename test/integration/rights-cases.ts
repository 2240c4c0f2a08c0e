import { largestCertificateFiles, type OperationInput } from '@shoal/common';
import { password } from '@shoal/controller/testing/callers';
import {
  admin,
  type Cell,
  secretOf,
  specChanging,
  specWith,
  type TwoSites,
} from '@shoal/controller/testing/two-sites';

type Input = Readonly<Record<string, unknown>>;

/** How to try an operation. */
export interface Case {
  /** A request that names nothing in particular. */
  readonly input?: Input;
  /** Prepares a request that names or affects one service on one node. It runs again after each change. */
  readonly aim?: (target: Cell, world: TwoSites) => Input | Promise<Input>;
  /** The part of the target that `aim` names. Default: all. `whole service`: it affects the service at every site. */
  readonly names?: 'node' | 'service' | 'whole service';
  /** With `input`, the output contains what every service in the scope has reported. */
  readonly reports?: true;
  /** Reasons with which an allowed request may end, because the cluster isn't ready for it or has no such thing. */
  readonly fails?: RegExp;
  /** The caller must log in again after it. */
  readonly logsOut?: true;
}

const plain: Case = { input: {} };
const reporting: Case = { input: {}, reports: true };
const byNode: Case = { aim: ({ node }) => ({ node }), names: 'node' };
const byBoth: Case = { aim: ({ node, service }) => ({ node, service }) };
const failing = (fails: RegExp, input: Input = {}): Case => ({ input, fails });
const each = (names: string, one: Case): Record<string, Case> =>
  Object.fromEntries(names.split(' ').map((name) => [name, one]));

async function change(target: Cell, world: TwoSites): Promise<Input> {
  await world.rollOut(specWith());
  return { spec: specChanging(target) };
}

async function rollout(target: Cell, world: TwoSites, behavior: 'hold' | 'converge'): Promise<Input> {
  await world.rollOut(specWith());
  return { revision: await world.rollOut(specChanging(target), behavior) };
}

/** Keeps the newest rollout if it has this target, which is faster than starting one. */
async function inProgress(target: Cell, world: TwoSites, status: 'running' | 'paused'): Promise<Input> {
  const { revisions, rollouts, driver } = world.controller.parts;
  const { spec } = await revisions.get(undefined);
  if (spec !== specChanging(target) || (await rollouts.get()).endedAt !== null)
    await rollout(target, world, 'hold');
  if ((await rollouts.get()).status !== status)
    await driver.request({ what: status === 'paused' ? 'pause' : 'resume' }, admin);
  return {};
}

async function update({ node }: Cell, world: TwoSites): Promise<Input> {
  await world.controller.parts.maintenance.abort({ now: true }).catch(() => undefined);
  await world.rollOut(specWith());
  return { nodes: [node], allowDowntime: true };
}

async function restart(target: Cell, world: TwoSites): Promise<OperationInput<'service.control'>> {
  await update(target, world);
  return { name: target.service, command: 'restart', nodes: [target.node] };
}

/** A certificate that only the target uses. */
async function certificate(target: Cell, world: TwoSites): Promise<Input> {
  const name = `${target.service}-${target.node}`;
  await world.controller.parts.certificates.issue({ name, hosts: [] }, admin);
  await world.rollOut(specChanging(target).replace('"changed"', `{"certificate": "${name}"}`));
  return { name };
}

/** Refused before a process is started to read them. */
const largeFiles = [{ name: 'large', content: Buffer.alloc(largestCertificateFiles + 1).toString('base64') }];

const upload = (more: Input): Case => ({
  aim: ({ service }) => ({ service, sha256: 'a'.repeat(64), ...more }),
  names: 'service',
  fails: /^upload-(incomplete|missing)$/,
});

const nobody = { name: 'nobody' };

/** A case for every operation, in the order in which they run. */
export const cases: Readonly<Record<string, Case>> = {
  ...each('controller.list', plain),
  'topology.get': plain,
  ...each('status.get operations.list whoami.get member.list service.list license.get controller.get', plain),
  ...each('network.get firewall.get', plain),
  'firewall.close': { aim: ({ service }) => ({ services: [service] }), names: 'whole service' },
  ...each('gossip-key.list gossip-key.watch revision.list revision.get secret.list rollout.list', plain),
  'package.list': plain,
  'image.list': plain,
  'upload.list': { input: {}, aim: ({ service }) => ({ service }), names: 'service' },
  'upload.write': upload({ bytes: 1 }),
  'upload.add': upload({ bytes: 1, name: 'web' }),
  'upload.remove': upload({}),
  'package.get': failing(/^package-missing$/, { format: 'deb', architecture: 's390x' }),
  ...each('maintenance.get blueprint.list secret.recipient upgrade.get recovery.get', plain),
  ...each('node.list event.watch rollout.get rollout.watch', reporting),
  ...each('drift.list stat.query stat.latest', { ...reporting, ...byNode }),
  ...each('log.search event.list', { ...reporting, ...byBoth }),
  'log.histogram': byBoth,
  'log.usage': byBoth,
  ...each('log.watch event.follow', { ...reporting, ...byBoth, input: { backlog: 1000 } }),
  'traffic.query': { ...reporting, ...byBoth, input: { by: 'route' } },
  'node.get': { aim: ({ node }) => ({ name: node }), names: 'node' },
  'node.balancers': { aim: ({ node }) => ({ name: node }), names: 'node' },
  'node.check-drain': { aim: ({ node }) => ({ name: node }), names: 'node' },
  'service.get': { aim: ({ service }) => ({ name: service }), names: 'service' },
  'service.report': { aim: ({ node, service }) => ({ name: service, node }), fails: /^report-unknown$/ },
  'revision.diff': { input: { from: 0, to: 1 } },
  'blueprint.get': { input: { name: 'web' } },
  'upgrade.plan': failing(/^upgrade-/),

  ...each('node.drain node.undrain', { aim: ({ node, service }) => ({ name: node, service }) }),
  'drift.repair': byBoth,
  'route.list': { aim: ({ service }) => ({ service, traffic: true }), names: 'service' },
  'route.test': {
    aim: ({ node, service }) => ({ url: 'http://shop.example/', node, service }),
    fails: /^route-balancer-missing$/,
  },
  'consumer.list': plain,
  'consumer.create': failing(/^consumer-exists$/, { names: ['partner'] }),
  'consumer.rotate': failing(/^consumer-unknown$/, nobody),
  'consumer.revoke': failing(/^consumer-unknown$/, nobody),
  'alert.list-incidents': plain,
  'alert.list-silences': plain,
  'alert.silence': { aim: ({ node, service }) => ({ node, service, reason: 'Work' }) },
  'alert.unsilence': {
    aim: async ({ node, service }, { controller }) => ({
      id: (await controller.parts.silences.add({ node, service, reason: 'Work' }, 'admin')).id,
    }),
  },
  'ban.list': plain,
  'ban.add': { input: { networks: ['192.0.2.7'] } },
  'ban.remove': failing(/^ban-unknown$/, { networks: ['192.0.2.8'] }),
  'certificate.order': failing(/^acme-order-invalid$/, {
    ...nobody,
    hosts: ['a.example'],
    directory: 'none',
  }),
  'adoption.plan': failing(/^node-/, { node: 'nowhere' }),
  'adoption.apply': failing(/^node-/, { node: 'nowhere', specHash: 'ab' }),
  'spec.edit': { input: { edits: [{ op: 'set', path: ['hostsFile'], value: true }] } },
  'spec.plan': { aim: async (...at) => ({ ...(await change(...at)), onNodes: true }) },
  'spec.preview': { aim: change },
  'spec.apply': { aim: async (...at) => ({ ...(await change(...at)), confirmed: true }) },
  'spec.restore': {
    async aim(target, world) {
      await world.rollOut(specChanging(target));
      return { revision: 1 };
    },
  },
  'release.list': { aim: ({ service }) => ({ service }), names: 'service' },
  ...each('release.list-updates release.plan-update release.update', {
    aim: ({ service }) => ({ services: [service] }),
    names: 'whole service',
  }),
  'release.deploy': {
    aim: ({ service }) => ({ service, upload: 'none' }),
    names: 'service',
    fails: /^upload-unsupported$/,
  },
  ...each('release.plan release.restore', {
    async aim(target, world) {
      await world.rollOut(specChanging(target));
      return { service: target.service, revision: 1 };
    },
  }),
  'service.scale': {
    aim: ({ service }) => ({ name: service, count: 1 }),
    names: 'whole service',
    fails: /^service-not-scalable$/,
  },
  'service.control': { aim: restart },
  'service.run': {
    aim: ({ service }) => ({ name: service, action: 'none' }),
    names: 'whole service',
    fails: /^action-unknown$/,
  },
  'backup.drill': {
    aim: ({ service }) => ({ services: [service] }),
    names: 'service',
    fails: /^service-unknown$/,
  },
  'service.stream': {
    aim: ({ node, service }) => ({ name: service, action: 'none', node, stream: 'none' }),
    names: 'whole service',
    fails: /^action-unknown$/,
  },
  'service.files': {
    aim: ({ node, service }) => ({ name: service, node }),
  },
  ...each('task.list task.runs', { aim: ({ service }) => ({ service }), names: 'service' }),
  'task.get': {
    aim: ({ service }) => ({ service, id: 'none' }),
    names: 'service',
    fails: /^task-run-unknown$/,
  },
  'task.run': {
    aim: ({ service }) => ({ service, task: 'none' }),
    names: 'whole service',
    fails: /^task-unknown$/,
  },
  'task.stream': {
    aim: ({ service }) => ({ service, id: 'none', stream: 'none' }),
    names: 'whole service',
    fails: /^task-run-unknown$/,
  },
  'task.resolve': {
    aim: ({ service }) => ({ service, id: 'none', result: 'failed' }),
    names: 'whole service',
    fails: /^task-run-unknown$/,
  },
  'rollout.pause': { aim: (...at) => inProgress(...at, 'running') },
  'rollout.resume': { aim: (...at) => inProgress(...at, 'paused') },
  'rollout.abort': { aim: (...at) => rollout(...at, 'hold') },
  'rollout.promote': { aim: (...at) => rollout(...at, 'hold'), fails: /not-awaiting-promotion/ },
  'rollout.retry': { aim: (...at) => rollout(...at, 'converge'), fails: /nothing-to-retry/ },
  'secret.set': { aim: (target) => ({ name: secretOf(target), value: 'another value' }) },
  'secret.remove': { aim: (target) => ({ name: secretOf(target) }), fails: /secret-in-use/ },
  'certificate.list': plain,
  'certificate.ca': { ...plain, fails: /^certificate-ca-missing$/ },
  'certificate.issue': { input: { name: 'new', hosts: ['new.example'] } },
  ...each('certificate.get certificate.renew', { aim: certificate }),
  'certificate.add': {
    aim: async (...at) => ({ ...(await certificate(...at)), files: largeFiles }),
    fails: /file-too-large/,
  },
  'certificate.watch-order': { aim: certificate, fails: /^acme-order-unknown$/ },
  'certificate.remove': { aim: certificate, fails: /certificate-in-use/ },
  'key.list': plain,
  ...each('key.get key.rotate key.remove', failing(/^signing-key-unknown$/, nobody)),
  'system-update.check': { ...plain, aim: ({ node }) => ({ nodes: [node] }) },
  ...each('system-update.plan system-update.start', { aim: update }),
  'maintenance.abort': {
    async aim(target, world) {
      await world.acceptUpdates();
      await world.controller.parts.serviceControl.control(await restart(target, world), admin);
      return { now: true };
    },
  },

  ...each('account.get account.factor.list account.cli-login.setup', plain),
  'account.factor.challenge': plain,
  'account.factor.confirm': failing(/factor/, { code: 'none' }),
  'account.factor.add': { input: { kind: 'app', password } },
  'account.factor.remove': failing(/factor/, { id: 'none', password }),
  'account.factor.renew-codes': failing(/factor/, { password }),
  'account.change-password': failing(/^password-/, { currentPassword: password, newPassword: 'short' }),
  'account.end-sessions': failing(/^session-/, { id: 'none', password }),
  ...each(
    'account.cli-login.get account.cli-login.approve account.cli-login.deny',
    failing(/cli-login-(code-unknown|rate-limited)/, { code: 'BBBB-BBBB' }),
  ),
  'account.logout': { ...plain, logsOut: true },

  ...each('token.create token.list api-token.list user.list user.sessions backup.download backup.key', plain),
  ...each('audit.list audit.status audit.verify', plain),
  'audit.follow': { input: { after: 0 } },
  'audit.accept': failing(/^audit-/),
  'token.revoke': failing(/join-token-unknown/, { id: 'none' }),
  'addition.list': plain,
  'addition.read-list': { input: { content: btoa('ops@new') } },
  'addition.create': failing(/addition-hosts-invalid/, { hosts: [{ host: 'not an address' }] }),
  'addition.output': failing(/addition-unknown/, { id: 1, ...nobody }),
  ...each(
    'addition.get addition.check addition.install addition.cancel',
    failing(/addition-unknown/, { id: 1 }),
  ),
  'api-token.create': { input: { name: 'new', role: 'viewer' }, fails: /exists/ },
  'api-token.rotate': { input: { name: 'new' } },
  'api-token.resume': { input: { name: 'new' } },
  'api-token.revoke': failing(/^api-token-/, { name: 'new' }),
  'git.get': plain,
  ...each('git.follow git.scan', failing(/git-source-invalid/, { url: 'not an address' })),
  'git.approve': failing(/git-source-none/, { commit: '1234567' }),
  ...each(
    'git.sync git.retry git.pause git.resume git.patch git.create-webhook git.unfollow',
    failing(/git-source-none/),
  ),
  'user.add': { input: { name: 'new', role: 'viewer' }, fails: /user-exists/ },
  'user.set-role': { input: { name: 'new', role: 'operator' } },
  ...each('user.reset-password user.reset-second-factor user.end-sessions user.disable user.enable', {
    input: { name: 'new' },
  }),
  'user.remove': failing(/user-not-found/, { name: 'new' }),
  'host.requirements': { input: { hosts: [nobody] } },
  'host.probe': { input: { probes: [] } },
  'node.check-removal': { input: { name: 'b1' } },
  'service.leftovers': failing(/node-unknown/, { ...nobody, nodes: ['nowhere'] }),
  'service.purge': failing(/node-unknown/, { ...nobody, node: 'nowhere', leftovers: ['/srv/nobody'] }),
  'node.retry': failing(/node-unknown/, nobody),
  'node.approve-move': failing(/node-unknown/, { ...nobody, site: 'paris' }),
  'node.readmit': failing(/node-unknown/, { names: [nobody.name] }),
  'node.remove': failing(/node-unknown/, nobody),
  'node.rename': failing(/node-unknown/, { ...nobody, newName: 'somebody' }),
  'node.readdress': failing(/node-unknown/, { ...nobody, address: 'auto' }),
  ...each('recovery.adopt recovery.apply', failing(/^recovery-/)),
  'controller.token': failing(/store-not-etcd/),
  'controller.remove': failing(/store-not-etcd/, nobody),
  'setting.list-defaults': plain,
  'setting.enable-defaults': { input: { names: ['apply.unconfirmed'] } },
  'setting.get': { input: { name: 'backup' } },
  'setting.set': { input: { name: 'backup', settings: {} } },
  'alert.test': failing(/^alert/),
  ...each('under-attack.get under-attack.stop', plain),
  'under-attack.start': failing(/^providers-none$/),
  ...each('backup.create backup.list', failing(/^backup-/)),
  'backup.confirm': failing(/^backup-/, { sha256: '0'.repeat(64) }),
  'package.download': failing(/^package-missing$/, { sha256: '0'.repeat(64) }),
  'upgrade.write': failing(/^upgrade-/, { name: 'shoal.deb', bytes: 1, signature: '{}' }),
  'upgrade.add': failing(/^upgrade-/, { packages: [{ name: 'shoal.deb', bytes: 1, signature: '{}' }] }),
  'upgrade.start': failing(/^(upgrade|maintenance)-/, { version: '0.0.1' }),
  'upgrade.undo': failing(/^upgrade-/),
  ...each('license.preview license.install', failing(/^license-/, { text: 'no license' })),
  'license.remove': failing(/^license-/, { id: 'none' }),
  ...each('gossip-key.install gossip-key.rotate gossip-key.abort', failing(/gossip|rotation/)),
  'gossip-key.ignore': failing(/gossip|rotation/, { nodes: ['b1'] }),
  ...each('gossip-key.use gossip-key.remove', failing(/gossip|rotation/, { fingerprint: 'beef1234' })),
  'blueprint.add': failing(/^blueprint-/),
  'blueprint.remove': failing(/^blueprint-/, nobody),
  ...each('certificate.renew-ca controller.take-over controller.rotate-credentials', plain),
  'controller.step-down': failing(/^controller-no-successor/),
  'console.reset': { ...plain, logsOut: true },
};
