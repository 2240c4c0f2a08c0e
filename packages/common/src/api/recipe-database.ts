/** A recipe's database, in an existing PostgreSQL service or in a new one. This module works in browsers. */

import type { Choice, Question } from './question.js';
import type { Draft } from './recipe-draft.js';
import { type NamedService, neighbors, shareable } from './recipe-neighbors.js';
import { freeName, type RecipeContext } from './recipe-parts.js';

/** How a program reaches its database. */
export interface Database {
  readonly service: string;
  /** The name in the service's certificate. */
  readonly hostname: string;
  /** Of the database and its user. */
  readonly name: string;
  readonly password: { readonly secret: string };
}

/** The services that can take another database. */
export function databaseServices(around: RecipeContext): NamedService[] {
  return shareable(neighbors(around, 'all'), ['postgresql'], ['databases']);
}

/** The name in its certificate. */
export function hostnameOf({ params }: NamedService): string {
  return String(params?.['hostname'] ?? 'postgresql.internal');
}

/** Which service has the database. */
export function databaseQuestion(choices: readonly Choice[]): Question {
  return {
    key: 'database',
    label: 'PostgreSQL',
    kind: 'choice',
    choices,
    hint: 'Shared or new, you get a database with its own user and password.',
    at: /\/params\/databases/,
  };
}

/** Adds the database. `nameIfAlone`: its name in a new service. Default: the recipe's name. */
export function addDatabase(draft: Draft, nameIfAlone?: string): Database {
  // PostgreSQL reserves these.
  const wanted = draft.name
    .replaceAll('-', '_')
    .replace(/^(?=pg_|(postgres|template\d|public|none)$)/, 'app_');
  const password = draft.secret('-db-password');
  const shared = databaseServices(draft.around).find(({ name }) => name === draft.texts['database']);
  if (shared === undefined) {
    const [name, identity] = [nameIfAlone ?? wanted, draft.identity('-db')];
    draft.service('-db', 'postgresql', { ...identity, databases: { [name]: { password } } });
    return { service: `${draft.name}-db`, hostname: identity.hostname, name, password };
  }
  const taken = Object.keys(shared.params?.['databases'] ?? {});
  const name = freeName(wanted, (one) => taken.includes(one), '_');
  draft.set(['services', shared.name, 'params', 'databases', name], { password });
  return { service: shared.name, hostname: hostnameOf(shared), name, password };
}
