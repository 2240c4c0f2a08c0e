import { meantOrKnown, parseSpec, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { followApplied } from '../changes/applied.js';
import { baseOf } from '../changes/change-spec.js';
import { applyOnce } from '../changes/commit-once.js';
import { reviewChange } from '../changes/review-change.js';
import { placeCertificate, type SpecService } from './place-certificate.js';

/**
 * Finds a service in the spec that a change should start from: the newest, unless its rollout has failed.
 * @throws ShoalError `not_found`
 */
export async function findService(
  client: ControllerClient,
  name: string,
): Promise<SpecService & { readonly base: ReturnType<typeof baseOf> }> {
  const present = await client.call('spec.edit', { edits: [] });
  const text = present.spec;
  const { services } = parseSpec(text, 'cluster.yaml');
  const service = Object.hasOwn(services, name) ? services[name] : undefined;
  if (service === undefined) {
    throw new ShoalError(
      'service-unknown',
      `There is no service "${name}"${meantOrKnown(name, Object.keys(services))}`,
    );
  }
  const { blueprint } = await client.call('blueprint.get', { name: service.blueprint });
  return { text, name, service, blueprint, base: baseOf(present) };
}

/** Commits a revision in which the service uses the certificate, and follows its rollout unless `detach` is set. */
export async function useCertificate(
  context: CommandContext,
  client: ControllerClient,
  { name, service, detach }: { readonly name: string; readonly service: string; readonly detach: boolean },
): Promise<void> {
  const target = await findService(client, service);
  const spec = placeCertificate(target, await client.call('certificate.get', { name }));
  if (spec === target.text) return context.progress(() => `Service ${service} already uses it.\n`);
  const input = { spec, reason: `Use certificate ${name} in ${service}`, ...target.base };
  const change = await reviewChange(context, client, input, false);
  const applied = await applyOnce(context, client, change);
  // With --json, the only result is the certificate.
  await followApplied(context.json ? { ...context, show: () => undefined } : context, client, applied, {
    detach,
  });
  context.progress(() => 'Update your copy of the spec: shoal revision show > cluster.yaml\n');
}
