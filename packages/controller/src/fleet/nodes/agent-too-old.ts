import {
  type Capability,
  type ErrorReason,
  getOrAdd,
  hasLongStop,
  kindOfService,
  type ManifestService,
  ShoalError,
} from '@shoal/common';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Vault } from '../../records/vault/vault.js';
import type { Session } from './session.js';

/** Older agents cut an encrypted secret at 128 KiB, of which the encryption for the node needs a little. */
const longestForOlder = 128 * 1024 - 65;

/** What a service can use that needs a capability. The first that an agent lacks is reported. */
const features: readonly [
  capability: Capability,
  what: string,
  isUsed: (service: ManifestService) => unknown,
  reason?: ErrorReason,
][] = [
  ['takesCertificates', 'certificates', ({ certificates }) => certificates, 'certificate-agent-too-old'],
  ['takesSigningKeys', 'signing keys', ({ signingKeys }) => signingKeys, 'signing-key-agent-too-old'],
  ['runsContainers', 'container', ({ process }) => process.container, 'container-agent-too-old'],
  ['runsApplications', 'blueprint or parameters', needsApplications],
  ['runsLocalProxies', 'local proxy', ({ addresses }) => addresses?.some(({ proxy }) => proxy)],
  ['proxiesCalls', 'calls through a local proxy', ({ calls }) => calls],
  // These came with the same version as calls.
  ['proxiesCalls', 'parameter "preferSite"', prefersSite],
  ['proxiesCalls', 'database check', readsProxyStatus],
  ['proxiesCalls', 'database URL', ({ addresses }) => addresses?.some(({ proxy }) => proxy?.tls)],
  ['closesPorts', 'setting "publicPorts"', ({ publicPorts }) => publicPorts],
  ['streamsTasks', 'task with arguments', ({ tasks }) => tasks?.some((task) => task.arguments)],
  ['streamsActions', 'task with input', ({ tasks }) => tasks?.some((task) => task.input)],
  ['fetchesUploads', 'upload or download headers', needsUploads],
  ['waitsForLongStops', 'stopTimeout above 90s', hasLongStop],
  ['takesLogPolicies', 'setting "logs"', ({ logPolicy }) => logPolicy !== undefined],
  // These came with the same version as uploads.
  ['fetchesUploads', 'references in the routes or extraConfig', ({ adapter }) => adapter !== undefined],
  ['fetchesUploads', 'healthHost', ({ health, params }) => health?.host && params['healthHost'] !== ''],
];

/** An agent names its capabilities once for each connection. */
const lackingFeatures = new WeakMap<Session, typeof features>();

/**
 * Why the connected agent must not get this manifest: it would render a reference as text,
 * ignore a container, or cut a secret. Undefined if it can, or if no agent is connected.
 */
export function agentTooOld(
  session: Session | null,
  compiled: CompiledManifest | ShoalError | undefined,
  vault: Pick<Vault, 'sealedBytes'>,
): ShoalError | undefined {
  if (!session?.begun) return undefined;
  const lacking = getOrAdd(lackingFeatures, session, () =>
    features.filter(([capability]) => !session.can(capability)),
  );
  if (lacking.length === 0 && session.can('takesLongSecrets')) return undefined;
  if (compiled === undefined || ShoalError.is(compiled)) return undefined;
  const text = (what: string, service: string): string =>
    `The agent on ${session.node} is too old for the ${what} of service "${service}". Upgrade it first: shoal upgrade`;
  for (const service of compiled.manifest.services) {
    const { name, secrets } = service;
    for (const [, what, isUsed, reason = 'application-agent-too-old'] of lacking)
      if (isUsed(service)) return new ShoalError(reason, text(what, name));
    const long = secrets?.find((one) => vault.sealedBytes(one.name, one.version) > longestForOlder);
    if (long !== undefined && !session.can('takesLongSecrets'))
      return new ShoalError('secret-agent-too-old', text(`large secret "${long.name}"`, name));
  }
  return undefined;
}

function prefersSite(service: ManifestService): boolean {
  return service.params['preferSite'] === true && kindOfService(service) === 'load-balancer';
}

function readsProxyStatus({ addresses, variables }: ManifestService): boolean {
  return (
    addresses !== undefined && Object.values(variables).some((text) => text.includes('service.proxyStatus'))
  );
}

/** A template counts as unused while the parameter that it is made from is empty. */
function needsUploads({ steps, params }: ManifestService): boolean {
  return steps
    .flatMap((step) => (step.type === 'download' ? [step.upload ?? [], step.headers ?? []].flat() : []))
    .map((template) => /\bparams\.(\w+)/.exec(template)?.[1])
    .some((name) => name === undefined || Object.keys(params[name] ?? '').length > 0);
}

function needsApplications({ joins, addresses, tasks, steps, logs }: ManifestService): boolean {
  const hasNameTemplate = steps.some(
    (step) => (step.type === 'user' || step.type === 'package') && step.name.startsWith('{'),
  );
  const hasNewLog = logs.some(
    ({ parser, container, traffic = {} }) =>
      parser === 'logfmt' ||
      (container === undefined && Object.values(traffic).some((field) => /{[{%]/.test(String(field)))),
  );
  return hasNameTemplate || hasNewLog || (joins ?? addresses ?? tasks) !== undefined;
}
