/** A recipe's database, in an existing PostgreSQL service or in a new one. This module works in browsers. */

import { type NamedService, neighbors, newService, shareable } from './neighbors.js';
import type { Choice, Question } from './question.js';
import { freeName, type RecipeContext } from './recipe.js';
import type { RecipeBuilder } from './recipe-builder.js';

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

/** With it, a new database at two sites survives the loss of either. */
export const voterQuestion: Question = {
  key: 'voter',
  label: 'Voter',
  hint: 'Optional. A small node at a third site, which helps to elect the database’s primary and holds no data.',
  isAdvanced: true,
  when: ({ database }) => database === newService,
  at: /\/params\/voters/,
};

/** Adds the database. `nameIfAlone`: its name in a new service. Default: the recipe's name. */
export function addDatabase(builder: RecipeBuilder, nameIfAlone?: string): Database {
  // PostgreSQL reserves these.
  const wanted = builder.name
    .replaceAll('-', '_')
    .replace(/^(?=pg_|(postgres|template\d|public|none)$)/, 'app_');
  const password = builder.secret('-db-password');
  const shared = databaseServices(builder.around).find(({ name }) => name === builder.texts['database']);
  if (shared === undefined) {
    const [name, identity] = [nameIfAlone ?? wanted, builder.identity('-db')];
    const { voter } = builder.texts;
    const { nodes } = builder;
    const params = { ...identity, ...(voter && { voters: [voter] }), databases: { [name]: { password } } };
    builder.service(
      '-db',
      'postgresql',
      params,
      voter && Array.isArray(nodes) ? { nodes: [...new Set([...nodes, voter])] } : {},
    );
    return { service: `${builder.name}-db`, hostname: identity.hostname, name, password };
  }
  const taken = Object.keys(shared.params?.['databases'] ?? {});
  const name = freeName(wanted, (one) => taken.includes(one), '_');
  builder.set(['services', shared.name, 'params', 'databases', name], { password });
  return { service: shared.name, hostname: hostnameOf(shared), name, password };
}
