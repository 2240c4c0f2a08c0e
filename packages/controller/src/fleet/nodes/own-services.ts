import { ShoalError, serviceHash } from '@shoal/common';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { KnownForRollout } from './observe.js';
import type { MeasuredState, ServiceChange } from './report.js';
import { isSettled } from './report.js';

type Compiled = KnownForRollout['next'];
type IsOwn = (service: string) => boolean;

/**
 * What is known about a node, as if it only ran a rollout's own services. Without `usesParts`, or without a report for each
 * service, the node's one hash and result stay as they are.
 */
export function withOwnServices(known: KnownForRollout, isOwn: IsOwn, usesParts: boolean): KnownForRollout {
  const { measured, lastEvent } = known;
  const changes = usesParts ? measured?.changes?.filter(({ service }) => isOwn(service)) : undefined;
  const [next, back] = [known.next, known.back].map((one) => ownManifest(one, isOwn, changes !== undefined));
  if (measured === null) return { ...known, next, back };
  const own = {
    ...measured,
    services: measured.services.filter(({ service }) => isOwn(service)),
    draining: measured.draining?.filter(isOwn) ?? [],
  };
  if (changes === undefined) return { ...known, next, back, measured: own };
  const { retry: _, ...rest } = own;
  const { retry } = changes.find((one) => one.retry) ?? {};
  return {
    ...known,
    ...{ next, back },
    lastEvent: lastEvent && isOwn(lastEvent.service) ? lastEvent : undefined,
    isOutstanding: known.isOutstanding && ownAttempt(known, isOwn) > (measured.attempt ?? 0),
    measured: {
      ...rest,
      ...(retry && { retry }),
      runningHash: jointHash(changes.map(({ service, runningHash }) => [service, runningHash])),
      failed: ownFailure(changes, [next, back]),
      state: changes.find((one) => !isSettled(one))?.state ?? 'idle',
      convergingHash: '',
      extraTimeMs: changes.reduce((sum, { extraTimeMs = 0 }) => sum + extraTimeMs, 0),
    },
  };
}

function ownManifest(compiled: Compiled, isOwn: IsOwn, hashesOwn: boolean): Compiled {
  if (compiled === undefined || ShoalError.is(compiled)) return compiled;
  const services = compiled.manifest.services.filter(({ name }) => isOwn(name));
  const hash = hashesOwn ? jointHash(services.map((one) => [one.name, serviceHash(one)])) : compiled.hash;
  return { ...compiled, hash, manifest: { ...compiled.manifest, services } };
}

function jointHash(services: readonly (readonly [name: string, hash: string])[]): string {
  const present = services.filter(([, hash]) => hash !== serviceHash(undefined));
  return `[${present.map((one) => one.join(':')).sort()}]`;
}

function ownAttempt({ target }: KnownForRollout, isOwn: IsOwn): number {
  const entries = Object.entries(target?.services ?? {}).filter(([name]) => isOwn(name));
  return entries.length === 0 ? (target?.attempt ?? 0) : Math.max(...entries.map(([, one]) => one.attempt));
}

/** The last failure, with the hash of the manifest that it belongs to. */
function ownFailure(
  changes: readonly ServiceChange[],
  manifests: readonly Compiled[],
): MeasuredState['failed'] {
  const last = Math.max(...changes.map(({ failed }) => failed?.attempt ?? 0));
  const all = changes.filter(({ failed }) => failed && (failed.attempt ?? 0) === last);
  const failed = all[0]?.failed;
  if (!failed) return null;
  const isOf = ({ manifest }: CompiledManifest): boolean =>
    all.every(
      (one) => one.failed?.hash === serviceHash(manifest.services.find(({ name }) => name === one.service)),
    );
  const compiled = manifests.flatMap((one) => (one === undefined || ShoalError.is(one) ? [] : one));
  return { ...failed, hash: compiled.find(isOf)?.hash ?? failed.hash };
}
