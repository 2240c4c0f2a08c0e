import type { Blueprint, ReleaseList, ServiceSpec, ServiceView } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { type Query, useQuery } from '../../data/lib/use-query.js';
import { cluster } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';

/** The newest releases of a service, live. */
export function useReleases(service: string): Query<ReleaseList> {
  const changes = useStore(cluster, (state) => state.revisionEvents);
  return useQuery((signal) => call('release.list', { service }, signal), [service, changes]);
}

/** A service as the spec has it, and the parameters that it can have. */
export interface Settings {
  readonly written: ServiceSpec;
  readonly parameters: Blueprint['parameters'];
}

/** They are loaded again with each release. Undefined for viewers, and until they are loaded. */
export function useSettings(
  { name, blueprint }: ServiceView,
  list: ReleaseList | undefined,
): Settings | undefined {
  const mayChange = may(useRights().role, 'operator');
  const newest = list?.releases[0];
  return useQuery(
    async (signal) => {
      if (!mayChange || list === undefined) return undefined;
      const [{ content }, found] = await Promise.all([
        call('spec.edit', { edits: [] }, signal),
        call('blueprint.get', { name: blueprint }, signal),
      ]);
      const written = content.services[name];
      return written && { written, parameters: found.blueprint.parameters };
    },
    [name, blueprint, mayChange, list === undefined, newest?.revision, newest?.result],
  ).data;
}
