import { hostname } from 'node:os';
import { isCurrentImage, type OperationOutput, type PinnedImages } from '@shoal/common';
import type { ImageArchives } from './archives.js';

interface Pinning {
  readonly number: number;
  /** By service. */
  readonly images?: Readonly<Record<string, PinnedImages>>;
}

/** What the list is made from. */
export interface ArchiveSources {
  readonly archives: Pick<ImageArchives, 'all'>;
  readonly revisions: { record(number: number): Promise<Pinning> };
  readonly rollouts: { readonly current: readonly { readonly revision: number }[] };
  /** The revisions that nodes should run. */
  readonly targets: { revisions(): ReadonlySet<number> };
}

/** The archives on this host, and the services and revisions that need them. */
export async function listArchives({
  archives,
  revisions,
  rollouts,
  targets,
}: ArchiveSources): Promise<OperationOutput<'image.list'>> {
  const numbers = [...new Set([...rollouts.current.map(({ revision }) => revision), ...targets.revisions()])];
  const records = await Promise.all(numbers.sort((a, b) => a - b).map((number) => revisions.record(number)));
  const all = await archives.all();
  return {
    hostname: hostname(),
    images: all.map((one) => {
      const using = records.filter((record) => servicesUsing(one.sha256, record).length > 0);
      return {
        ...one,
        current: isCurrentImage(one, all),
        usedBy: using.flatMap((record) =>
          record.number === rollouts.current.at(-1)?.revision ? servicesUsing(one.sha256, record) : [],
        ),
        revisions: using.map(({ number }) => number),
      };
    }),
  };
}

function servicesUsing(sha256: string, { images = {} }: Pinning): string[] {
  return Object.entries(images)
    .filter(([, pins]) =>
      Object.values(pins).some(({ archives }) => archives?.some((one) => one.sha256 === sha256)),
    )
    .map(([service]) => service);
}
