import type { Blueprint, ReleaseList, ServiceSpec, ServiceView, Spec } from '@shoal/common';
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
  readonly spec: Spec;
  readonly written: ServiceSpec;
  readonly parameters: Blueprint['parameters'];
}

/** They are loaded again with each release. Viewers get none. `loading` is only true until the first answer. */
export function useSettings(
  { name, blueprint }: ServiceView,
  list: Query<ReleaseList>,
): Query<Settings | undefined> {
  const mayChange = may(useRights().role, 'operator');
  const isListed = list.data !== undefined || list.error !== undefined;
  const newest = list.data?.releases[0];
  const query = useQuery(
    async (signal) => {
      if (!mayChange || !isListed) return undefined;
      const [{ content: spec }, found] = await Promise.all([
        call('spec.edit', { edits: [] }, signal),
        call('blueprint.get', { name: blueprint }, signal),
      ]);
      const written = spec.services[name];
      return { settings: written && { spec, written, parameters: found.blueprint.parameters } };
    },
    [name, blueprint, mayChange, isListed, newest?.revision, newest?.result],
  );
  const loading = mayChange && query.data === undefined && query.error === undefined;
  return { ...query, data: query.data?.settings, loading };
}
