import { ShoalError } from '@shoal/common';
import type { CompiledManifest } from '../manifests/compiler.js';
import type { Session } from './session.js';

/**
 * Why the connected agent must not get this manifest: it would render a reference to a certificate or a signing
 * key as text, or ignore a container. Undefined if it can, or if no agent is connected.
 */
export function agentTooOld(
  session: Session | null,
  compiled: CompiledManifest | ShoalError | undefined,
): ShoalError | undefined {
  if (!session?.begun || (session.takesCertificates && session.takesSigningKeys && session.runsContainers))
    return undefined;
  if (compiled === undefined || ShoalError.is(compiled)) return undefined;
  const text = (what: string, service: string): string =>
    `The agent on ${session.node} is too old for the ${what} of service "${service}". Upgrade it first: shoal upgrade`;
  for (const { name, certificates, signingKeys, process } of compiled.manifest.services) {
    if (certificates !== undefined && !session.takesCertificates)
      return new ShoalError('certificate-agent-too-old', text('certificates', name));
    if (signingKeys !== undefined && !session.takesSigningKeys)
      return new ShoalError('signing-key-agent-too-old', text('signing keys', name));
    if (process.container !== undefined && !session.runsContainers)
      return new ShoalError('container-agent-too-old', text('container', name));
  }
  return undefined;
}
