import type { Selection } from '../edits/service-edits.js';
import type { Content } from './content.js';
import { type Attempt, failedAttempts, hasChangeOf, type Progress, withKept } from './progress.js';

/** What a commit does to the services. */
export interface CommitSelection extends Selection {
  /** Services in which it replaces an earlier commit's change that hasn't succeeded. A revert may pass a migration. */
  readonly replaced: readonly string[];
  /** The revisions of the failed attempts that `held` comes from. */
  readonly skipped: readonly number[];
}

/** For a commit that changes these services, and leaves nothing out. */
export function selectAll(services: readonly string[]): CommitSelection {
  return { services, held: [], replaced: [], skipped: [] };
}

/**
 * Sorts the services into those that a commit changes, and those of failed attempts that it only still contains.
 * `edited`: the services whose text differs from the wanted spec.
 */
export function selectServices(
  progress: Progress,
  content: Content,
  edited: readonly string[],
): CommitSelection {
  const { attempts } = progress;
  const isOpen = ({ revision }: Attempt): boolean =>
    attempts.every(
      (later) =>
        later.revision <= revision || later.outcome.status === 'failed' || later.keeps?.includes(revision),
    );
  // An attempt that changed no text has failed by a secret, a blueprint or an image.
  const isContained = (attempt: Attempt): boolean =>
    Object.keys(attempt.changed).length > 0
      ? hasChangeOf(content, attempt)
      : attempt.owned?.every((name) => !edited.includes(name)) === true;
  const failed = failedAttempts(progress).filter((one) => isOpen(one) && isContained(one));
  const isFailed = (name: string): boolean => failed.some(({ changed }) => Object.hasOwn(changed, name));
  const replaced = withKept(progress, attempts.at(-1))
    .filter(({ outcome }) => outcome.status !== 'succeeded')
    .flatMap(({ changed }) => Object.entries(changed))
    .filter(([name, was]) => (content.services[name] ?? '') !== was && !isFailed(name))
    .map(([name]) => name);
  const services = [...new Set([...edited, ...replaced])].filter((name) => !isFailed(name));
  const held = failed.flatMap(({ changed, owned = [] }) => [...Object.keys(changed), ...owned]);
  return {
    services,
    held: [...new Set(held)].filter((name) => !services.includes(name)),
    replaced,
    skipped: failed.map(({ revision }) => revision),
  };
}
