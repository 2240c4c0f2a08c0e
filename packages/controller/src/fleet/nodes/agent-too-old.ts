import { hasLongStop, type ManifestService, ShoalError } from '@shoal/common';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Vault } from '../../records/vault/vault.js';
import type { Session } from './session.js';

/** Older agents cut an encrypted secret at 128 KiB, of which the encryption for the node needs a little. */
const longestForOlder = 128 * 1024 - 65;
const needed = [
  'takesCertificates',
  'takesSigningKeys',
  'runsContainers',
  'takesLongSecrets',
  'runsApplications',
  'streamsTasks',
  'runsLocalProxies',
  'waitsForLongStops',
  'fetchesUploads',
  'takesLogPolicies',
] as const;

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
  if (needed.every((capability) => session.can(capability))) return undefined;
  if (compiled === undefined || ShoalError.is(compiled)) return undefined;
  const text = (what: string, service: string): string =>
    `The agent on ${session.node} is too old for the ${what} of service "${service}". Upgrade it first: shoal upgrade`;
  for (const service of compiled.manifest.services) {
    const { name, certificates, signingKeys, process, secrets } = service;
    if (certificates !== undefined && !session.can('takesCertificates'))
      return new ShoalError('certificate-agent-too-old', text('certificates', name));
    if (signingKeys !== undefined && !session.can('takesSigningKeys'))
      return new ShoalError('signing-key-agent-too-old', text('signing keys', name));
    if (process.container !== undefined && !session.can('runsContainers'))
      return new ShoalError('container-agent-too-old', text('container', name));
    if (!session.can('runsApplications') && needsApplications(service))
      return new ShoalError('application-agent-too-old', text('blueprint or parameters', name));
    if (!session.can('runsLocalProxies') && service.addresses?.some(({ proxy }) => proxy))
      return new ShoalError('application-agent-too-old', text('local proxy', name));
    if (!session.can('streamsTasks') && service.tasks?.some((task) => task.arguments))
      return new ShoalError('application-agent-too-old', text('task with arguments', name));
    if (!session.can('fetchesUploads') && needsUploads(service))
      return new ShoalError('application-agent-too-old', text('upload or download headers', name));
    if (!session.can('waitsForLongStops') && hasLongStop(service))
      return new ShoalError('application-agent-too-old', text('stopTimeout above 90s', name));
    if (!session.can('takesLogPolicies') && service.logPolicy !== undefined)
      return new ShoalError('application-agent-too-old', text('setting "logs"', name));
    // These came with the same version as uploads.
    if (!session.can('fetchesUploads') && service.adapter !== undefined)
      return new ShoalError(
        'application-agent-too-old',
        text('references in the routes or extraConfig', name),
      );
    if (!session.can('fetchesUploads') && service.health?.host && service.params['healthHost'] !== '')
      return new ShoalError('application-agent-too-old', text('healthHost', name));
    const long = secrets?.find((one) => vault.sealedBytes(one.name, one.version) > longestForOlder);
    if (long !== undefined && !session.can('takesLongSecrets'))
      return new ShoalError('secret-agent-too-old', text(`large secret "${long.name}"`, name));
  }
  return undefined;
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
