import { type Manifest, manifestHash } from '@shoal/common';
import { differences, differsIn, entryIn, namesIn, type Request, union } from './part.js';
import type { ConvergeState } from './state.js';

type Running = Pick<ConvergeState, 'manifest' | 'running'>;

/** The revision that last changed the service. An earlier one is a rollback for it. */
export function revisionOf(service: string, { running }: Running): number {
  const { since = {}, revision = 0 } = running ?? {};
  return Object.hasOwn(since, service) ? (since[service] ?? revision) : revision;
}

/** The services `taken` as they are in `newer`, and all others as they are in `older`. */
export function mixManifests(
  newer: Manifest,
  older: Manifest | null,
  taken: readonly string[],
  order: Manifest = newer,
): Manifest {
  const services = union(namesIn(order), namesIn(newer), namesIn(older)).flatMap(
    (name) => entryIn(taken.includes(name) ? newer : older, name) ?? [],
  );
  return { ...newer, services };
}

/**
 * What runs once these services of the part are in force. If that is all of the `newest` offer or of its own, it has
 * that offer's hash and revision. Otherwise its hash may be that of no revision.
 */
export function runningWith(
  part: Request,
  taken: readonly string[],
  state: Running,
  newest: Pick<Request, 'manifest' | 'hash'> = part,
): Running {
  const mix = mixManifests(part.manifest, state.manifest, taken, newest.manifest);
  const { manifest, hash } = [newest, part].find((one) => differences(one.manifest, mix).length === 0) ?? {
    manifest: { ...mix, revision: Math.max(part.revision, state.running?.revision ?? 0) },
    hash: manifestHash(mix),
  };
  const { revision } = manifest;
  const since = namesIn(manifest).flatMap((name) => {
    const own = differsIn(name, manifest, state.manifest) ? part.revision : revisionOf(name, state);
    return own < revision ? [[name, own] as const] : [];
  });
  return {
    manifest,
    running: { hash, revision, ...(since.length > 0 && { since: Object.fromEntries(since) }) },
  };
}
