import { type FailureView, type PlanNode, serviceHash } from '@shoal/common';
import type { CompiledManifest } from '../records/manifests/compiler.js';

function servicesOf(manifest: CompiledManifest | undefined): Map<string, string> {
  const services = manifest?.manifest.services ?? [];
  return new Map(services.map((service) => [service.name, serviceHash(service)]));
}

/**
 * Why this content failed on the node before; empty: it didn't. `known`: the node's failures by content hash.
 */
export function knownRefusal(
  known: readonly { readonly hash: string; readonly failure: FailureView }[],
  hash: string,
): Pick<PlanNode, 'refused' | 'refusedServices'> {
  const failure = known.find((one) => one.hash === hash)?.failure;
  if (failure === undefined) return { refused: '' };
  const { service, step, message, parts = [] } = failure;
  const refusedServices = [...new Set([service, ...parts.flatMap(({ args }) => args['service'] ?? [])])];
  return { refusedServices, refused: `${service === '' ? step : `${service}/${step}`}: ${message}` };
}

/** What a manifest would change on a node, compared to its current target and to what it runs. */
export function planNode(
  node: string,
  present: CompiledManifest | undefined,
  next: CompiledManifest,
  runningHash: string,
): PlanNode {
  const before = servicesOf(present);
  const after = servicesOf(next);
  const names = [...new Set([...before.keys(), ...after.keys()])];
  const changed = names.filter((name) => before.get(name) !== after.get(name));
  const plan = { node, services: changed, differences: [], note: '', refused: '' };
  if (next.hash === runningHash) return { ...plan, action: 'same', services: [] };
  if (after.size === 0) return { ...plan, action: before.size === 0 ? 'same' : 'remove' };
  if (runningHash === '') return { ...plan, action: 'new', services: [...after.keys()] };
  // The target is the same, but the node doesn't run it yet.
  if (changed.length === 0) return { ...plan, action: 'change', services: [...after.keys()] };
  return { ...plan, action: changed.every((name) => !after.has(name)) ? 'remove' : 'change' };
}
