import type { EditedSpec } from '@shoal/common';
import { type Addition, type RecipeContext, shareOneMachine } from '@shoal/common/recipes';
import { call } from '../../data/api/operations.js';

/** What a recipe's form adds to. */
export interface RecipeBase {
  readonly base: EditedSpec;
  /** Edits that come before the recipe's. */
  readonly undo: Addition['edits'];
  readonly around: RecipeContext;
  /** The secrets of this form's failed attempts, which the next one uses again. */
  readonly replaceable: readonly string[];
}

/** A revision from this form that has failed. */
export interface Attempt {
  readonly revision: number;
  /** Of its main service. */
  readonly name: string;
  /** Those that this form has stored so far. */
  readonly secrets: readonly string[];
  readonly undo: Addition['edits'];
}

/** If no revision has succeeded yet, the next one starts from the failed one, whose edits must be undone first. */
export function attemptOf(
  revision: number,
  name: string,
  { base, undo, replaceable }: RecipeBase,
  { edits, passwords }: Addition,
): Attempt {
  const before = base.content as unknown as Partial<Record<string, Record<string, unknown>>>;
  const places = new Map([...undo, ...edits].map(({ path }) => [`${path.slice(0, 2)}`, path]));
  return {
    revision,
    name,
    secrets: [...replaceable, ...Object.keys(passwords)],
    undo: [...places.values()].map(([root = '', key = '']) => {
      const value = before[root]?.[key];
      return value === undefined
        ? { op: 'remove', path: [root, key] }
        : { op: 'set', path: [root, key], value };
    }),
  };
}

/** Asks the controller. */
export async function loadBase(attempt: Attempt | undefined, signal: AbortSignal): Promise<RecipeBase> {
  const [newest, { secrets }, { certificates }, { nodes }] = await Promise.all([
    call('spec.edit', { edits: [] }, signal),
    call('secret.list', {}, signal),
    call('certificate.list', {}, signal),
    call('node.list', {}, signal),
  ]);
  const { basedOn, content } = newest;
  const undo =
    attempt?.revision === basedOn && Object.hasOwn(content.services, attempt.name) ? attempt.undo : [];
  const base = undo.length === 0 ? newest : await call('spec.edit', { edits: undo, basedOn }, signal);
  const replaceable = attempt?.secrets ?? [];
  const around = {
    spec: base.content,
    secrets: secrets.map(({ name }) => name).filter((name) => !replaceable.includes(name)),
    certificates,
    isOneMachine: shareOneMachine(nodes),
    nodes,
  };
  return { base, undo, around, replaceable };
}
