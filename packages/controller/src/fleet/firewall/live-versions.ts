import { firstOfEach, type LiveVersion } from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import { entryOf } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import type { ServiceVersions } from '../rollout/service-versions.js';

export interface LiveVersionsDeps {
  readonly manifests: Pick<Manifests, 'content'>;
  readonly targets: Pick<Targets, 'all'>;
}

/** The good version of each service, those of rollouts that haven't ended, and those that ended ones have left on nodes. */
export async function liveVersions(
  versions: ServiceVersions,
  { manifests, targets }: LiveVersionsDeps,
): Promise<LiveVersion[]> {
  const good = Object.keys(versions.goodContent?.spec.services ?? {}).map(
    (name) => [name, versions.goodOf(name)] as const,
  );
  const rolling = versions.running.flatMap(({ revision, services }) =>
    services.map((name) => [name, revision] as const),
  );
  const left = targets.all.flatMap(({ services }) =>
    Object.entries(services).map(([name, { revision }]) => [name, revision] as const),
  );
  const all = firstOfEach([...good, ...left, ...rolling], (pair) => pair.join()).filter(
    ([, revision]) => revision > 0,
  );
  const revisions = [...new Set(all.map(([, revision]) => revision))];
  const contents = new Map(
    await Promise.all(revisions.map(async (one) => [one, await manifests.content(one)] as const)),
  );
  return all.flatMap(([name, revision]) => {
    const content = contents.get(revision);
    return content && entryOf(content.spec.services, name)
      ? { name, content, isGood: revision === versions.goodOf(name) }
      : [];
  });
}
