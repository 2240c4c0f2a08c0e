/** What recipes consist of. This module works in browsers. */

import type { CertificateView } from '../../model/certificates/certificate-views.js';
import type { Spec } from '../../model/spec/spec.js';
import type { ChangeOperations } from '../operations/change-operations.js';
import type { NodeView } from '../views/node-views.js';
import type { Answers, Question } from './question.js';

/** One change of the spec. */
export type SpecEdit = ChangeOperations['spec.edit']['input']['edits'][number];

/** What a recipe must know about the cluster. */
export interface RecipeContext {
  readonly spec: Pick<Spec, 'services' | 'create' | 'rollout' | 'signingKeys' | 'network'>;
  /** Those that are stored. A recipe never replaces one. */
  readonly secrets: readonly string[];
  readonly certificates: readonly Pick<CertificateView, 'name' | 'source' | 'hosts'>[];
  /** The nodes share a machine, as in the demo. Each needs its own address, and ports that don't need root. */
  readonly isOneMachine: boolean;
  /** The cluster's nodes. Default: they aren't known. */
  readonly nodes?: readonly (Pick<NodeView, 'name' | 'site' | 'labels' | 'facts'> &
    Partial<Pick<NodeView, 'address'>>)[];
}

/** `isOneMachine` for the nodes of a cluster. */
export function shareOneMachine(nodes: readonly { readonly address: string }[]): boolean {
  return nodes.length > 0 && nodes.every(({ address }) => address.startsWith('127.'));
}

/** Where a recipe runs unless the user chooses. A database needs a majority, so it starts with three nodes or one. */
export function suggestedNodes(
  { needsNames }: Recipe,
  nodes: readonly { readonly name: string }[],
): 'all' | string[] {
  return needsNames ? nodes.slice(0, nodes.length < 3 ? 1 : 3).map(({ name }) => name) : 'all';
}

/** What a recipe makes of its answers. */
export interface Addition {
  readonly edits: readonly SpecEdit[];
  /** The passwords that the user chose, by the names of their secrets. None of them exists yet. */
  readonly passwords: Readonly<Record<string, string>>;
  /** What the user may not expect. */
  readonly notes: readonly string[];
  /** The existing load balancer that gets a virtual host. */
  readonly balancer: string | undefined;
}

/** Several services that work together. */
export interface Recipe {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  /** What the user must provide first. */
  readonly prerequisite?: string;
  /** The suggested name. */
  readonly name: string;
  /** What its services append to the name. */
  readonly suffixes: readonly string[];
  /** The suffix of the service at whose addresses people reach the result. Default: `-lb`. */
  readonly entrance?: string;
  /** It has a database, whose nodes must be named. */
  readonly needsNames?: boolean;
  /** Choices and defaults depend on the name and the nodes. Default: the suggested name, and all nodes. */
  questions(around: RecipeContext, place?: Partial<Pick<Answers, 'name' | 'nodes'>>): readonly Question[];
  add(answers: Answers, around: RecipeContext): Addition;
}

/** Why a recipe can't use this name. Undefined: it can. */
export function recipeNameMistake(
  { suffixes }: Recipe,
  name: string,
  { spec }: RecipeContext,
): string | undefined {
  // It also becomes part of the names of a user, a database, secrets and certificates.
  if (!/^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$/.test(name))
    return "Use up to 24 characters from a-z, 0-9 and '-'. Start with a letter, and don't end with '-'";
  const taken = suffixes.map((suffix) => name + suffix).find((one) => Object.hasOwn(spec.services, one));
  return taken && `The service ${taken} exists already`;
}

/** `wanted`, with a number if it is taken. */
export function freeName(wanted: string, isTaken: (name: string) => boolean, separator = '-'): string {
  let name = wanted;
  for (let number = 2; isTaken(name); number += 1) name = `${wanted}${separator}${number}`;
  return name;
}

/** What is between spaces and line ends. */
export function words(text = ''): string[] {
  return text.match(/\S+/g) ?? [];
}

/** Each text or number within a value, with its key. */
export function* leavesOf(value: unknown, key = ''): Generator<[key: string, text: string]> {
  if (typeof value !== 'object' || value === null) yield [key, String(value)];
  else for (const [inner, member] of Object.entries(value)) yield* leavesOf(member, inner);
}

/** The names in the services' references of this kind. */
export function usedNames(
  { spec }: RecipeContext,
  kind: 'secret' | 'certificate' | 'signingKey',
): Set<string> {
  return new Set([...leavesOf(spec.services)].flatMap(([key, name]) => (key === kind ? name : [])));
}
