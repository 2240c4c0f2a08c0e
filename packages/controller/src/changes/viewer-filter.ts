import {
  memoizeLast,
  plainSecretValues,
  type RevisionDetail,
  type RevisionDiff,
  ShoalError,
  secretHider,
} from '@shoal/common';
import type { Actor } from '../base/callers/actor.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { asWritten, type Manifests } from '../records/manifests/manifests.js';
import type { Revisions } from '../records/manifests/revisions.js';
import { seesPlainSecrets, type WrittenSpec, withoutPlainSecrets } from '../records/manifests/shown-spec.js';

export interface ViewerFilterDeps {
  readonly revisions: Pick<Revisions, 'diff'>;
  readonly manifests: Pick<Manifests, 'content' | 'prepared'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
}

/** The fields that can quote a service's files or output. */
const quotingFields = new Set(
  'detail difference fields line message output parts problem refused text'.split(' '),
);

/** A stream asks for each of its lines. */
const hiderFor = memoizeLast((json: string) => secretHider(new Set(JSON.parse(json))));

/**
 * An operation's answer or error, as the caller may see it. Stored revisions can have secrets as plain text. Agents
 * only hide the values of real secrets, so these are also hidden in drift, failures and logs.
 */
export async function filterForViewers(
  deps: ViewerFilterDeps,
  operation: string,
  result: unknown,
  actor: Actor,
): Promise<unknown> {
  if (seesPlainSecrets(actor)) return result;
  const { revisions, manifests, rollouts } = deps;
  const isError = ShoalError.is(result);
  const written = async ({ number, spec: text }: { number: number; spec: string }): Promise<WrittenSpec> => ({
    ...asWritten(await manifests.content(number)),
    text,
  });
  if (operation === 'revision.get' && !isError) {
    const revision = result as RevisionDetail;
    return { ...revision, spec: (await withoutPlainSecrets(await written(revision))).text };
  }
  if (operation === 'revision.diff' && !isError) {
    const { from, to } = result as RevisionDiff;
    return revisions.diff(from, to, async (record, earlier) =>
      withoutPlainSecrets(await written(record), earlier && (await written(earlier))),
    );
  }
  const { goodRevisions, rollouts: recent } = rollouts.versions;
  const contents = [...goodRevisions, ...recent.map(({ revision }) => revision)].flatMap(
    (number) => manifests.prepared(number) ?? [],
  );
  const values = new Set(
    contents.map(asWritten).flatMap(({ spec, blueprints }) => [...plainSecretValues(spec, blueprints)]),
  );
  if (values.size === 0) return result;
  const hide = hiderFor(JSON.stringify([...values]));
  return isError ? ShoalError.fromJson(hiddenIn(result.toJSON(), hide)) : hiddenIn(result, hide);
}

function hiddenIn<T>(value: T, hide: (text: string) => string, isQuote = false): T {
  if (typeof value === 'string') return (isQuote ? hide(value) : value) as T;
  if (Array.isArray(value)) return value.map((item) => hiddenIn(item, hide, isQuote)) as T;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  const members = Object.entries(value).map(([key, member]) => [
    key,
    hiddenIn(member, hide, key !== 'code' && (isQuote || quotingFields.has(key))),
  ]);
  return Object.fromEntries(members);
}
