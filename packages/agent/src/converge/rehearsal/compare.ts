import {
  acceptWords,
  farSlower,
  type GateRules,
  isBelowAny,
  isIntended,
  listed,
  outcomeOf,
} from '@shoal/common';
import type { Question, Reply } from './send.js';

/** A request of a rehearsal, with the old version's reply. */
export interface Rehearsed {
  readonly question: Question;
  readonly before: Reply;
  /** See `RehearsedPath.pending`. */
  readonly isPending: boolean;
}

/** The same with the new version's reply. */
export interface Compared extends Rehearsed {
  readonly after: Reply;
}

/** What a rehearsal has shown, as sentences. */
export interface RehearsalResult {
  /** It fails the change. */
  readonly problem?: string;
  readonly warning?: string;
  /** The evidence that the change is good; absent: there is none. */
  readonly found?: string;
  /** Why there is none. */
  readonly gap?: string;
}

/** `broken`: it fails or is slow now. `changed`: it is redirected or refused now. Undefined: it is no worse. */
export function differenceOf({ before, after }: Compared): 'broken' | 'changed' | undefined {
  if (after.isMaintenance) return undefined;
  const [had, has] = [outcomeOf(before.status || 500), outcomeOf(after.status || 500)];
  if (had === 'failed' || had === undefined || has === undefined) return undefined;
  if (has === 'failed' || after.ms / 1000 > farSlower(before.ms / 1000)) return 'broken';
  const isWorse = had === 'served' || (before.status < 400 && after.status >= 400);
  return has === 'refused' && isWorse ? 'changed' : undefined;
}

/** Whether this difference fails the change. */
export function isRefused(one: Compared, rules: GateRules): boolean {
  const difference = one.isPending ? undefined : differenceOf(one);
  if (difference !== 'changed') return difference === 'broken';
  return rules.changedAnswers === 'stop' && !mayChange(one, rules);
}

/** An access rule explains a redirect, a 401 or a 403, but no 404. */
function mayChange({ question: { host, path }, after: { status } }: Compared, rules: GateRules): boolean {
  const isRefusal = status < 400 || status === 401 || status === 403;
  return isBelowAny(rules.accepted, path) || (isRefusal && isIntended(rules.intended, host, path));
}

/** Judges the replies of the new version. */
export function judgeRehearsal(all: readonly Compared[], rules: GateRules): RehearsalResult {
  const refused = all.filter((one) => isRefused(one, rules));
  if (refused.length > 0) return { problem: differences(refused) };
  const isAccepted = (one: Compared): boolean =>
    one.after.isMaintenance ?? (differenceOf(one) === 'changed' && mayChange(one, rules));
  const worse = all.filter((one) => differenceOf(one) !== undefined && !isAccepted(one));
  const warning = worse.length === 0 ? {} : { warning: differences(worse) };
  const good = all.filter((one) => isAccepted(one) || (!worse.includes(one) && isAnswered(one.after)));
  if (good.length > 0) return { found: `rehearsal: ${listed(replies(good), 3)}`, ...warning };
  return { gap: `no rehearsed request was served (${listed(replies(all), 3)})`, ...warning };
}

function isAnswered({ status }: Reply): boolean {
  return status > 0 && status < 400;
}

function replies(all: readonly Compared[]): string[] {
  return [
    ...new Set(
      all.map(
        ({ question, after }) =>
          `${nameOf(question)} ${after.isMaintenance ? 'maintenance page' : (after.error ?? after.status)}`,
      ),
    ),
  ];
}

function nameOf({ host, path }: Question): string {
  return `GET ${host}${path}`;
}

function differences(worse: readonly Compared[]): string {
  const texts = worse.map(({ question, before, after }) => {
    const name = `${nameOf(question)} at ${question.origin}`;
    if (after.status === 0) return `${name} got no answer (${after.error}), ${before.status} before`;
    if (after.status === before.status) return `${name} took ${after.ms} ms, ${before.ms} ms before`;
    return `${name} was answered with ${after.status}, ${before.status} before`;
  });
  const canAccept = worse.every((one) => differenceOf(one) === 'changed');
  const hint = canAccept ? `. ${acceptWords(worse.map(({ question }) => question.path))}` : '';
  const more = texts.length > 1 ? ` (${texts.length} rehearsed requests got worse)` : '';
  return `${texts[0]}${more}${hint}`;
}
