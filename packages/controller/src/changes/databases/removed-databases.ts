import { kindOf, memoizeByIdentity, resolveEachLayer } from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';

type Content = Pick<RevisionContent, 'spec' | 'blueprints'>;

/** A database of a service with the blueprint `postgresql`. */
export interface Database {
  readonly service: string;
  readonly name: string;
}

/** The blueprint's action for a removed database. Versions before 1.2.0 lack it. */
export const disableAction: string = 'disable-login';

function postgresqlServices({ spec, blueprints }: Content) {
  return Object.entries(spec.services).flatMap(([service, declared]) => {
    const blueprint = blueprints.get(declared.blueprint);
    if (blueprint === undefined || kindOf(blueprint) !== 'sql-database') return [];
    const layers = resolveEachLayer(blueprint, declared);
    const names = new Set(layers.flatMap(({ params }) => Object.keys(params['databases'] ?? {})));
    return {
      service,
      names,
      canDisable: blueprint.actions?.some(({ name }) => name === disableAction) === true,
    };
  });
}

/** The names of the services that can have databases. They are asked for all the time, for each revision in use. */
export const databaseServices: (content: Content) => readonly string[] = memoizeByIdentity(
  ({ spec, blueprints }) =>
    Object.entries(spec.services).flatMap(([name, service]) => {
      const blueprint = blueprints.get(service.blueprint);
      return blueprint && kindOf(blueprint) === 'sql-database' ? name : [];
    }),
);

/** All that a spec lists. */
export function databasesIn(content: Content): Database[] {
  return postgresqlServices(content).flatMap(({ service, names }) =>
    [...names].map((name) => ({ service, name })),
  );
}

/** Those of `known` that their service no longer lists. A service that is removed as a whole has no logins. */
export function removedDatabases(
  known: readonly Database[],
  content: Content,
): (Database & { readonly canDisable: boolean })[] {
  return postgresqlServices(content).flatMap(({ service, names, canDisable }) =>
    known
      .filter((one) => one.service === service && !names.has(one.name))
      .map((one) => ({ ...one, canDisable })),
  );
}

/** What a plan says about the databases that it removes. */
export function removedDatabaseWarnings(running: Content | undefined, wanted: Content): string[] {
  return removedDatabases(running ? databasesIn(running) : [], wanted).map(
    ({ service, name, canDisable }) => {
      const login = canDisable
        ? "Once the rollout has succeeded, its user can't log in any more. To undo that, list it again."
        : 'Its user can still log in, because the blueprint is older than 1.2.0.';
      return `The database ${name} is removed from ${service}, and its data stays. ${login}`;
    },
  );
}
