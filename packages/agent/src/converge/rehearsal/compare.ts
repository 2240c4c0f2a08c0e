import {
  acceptable,
  brokenAnswersHint,
  type CodedText,
  coded,
  farSlower,
  type GateRules,
  isBelowAny,
  isIntended,
  listed,
  outcomeOf,
  rehearsalAddress,
} from '@shoal/common';
import { type Defect, defectsOf } from './defects.js';
import type { RehearsalRequest, Reply } from './send.js';

/** A request of a rehearsal, with the old version's reply. */
export interface Rehearsed {
  readonly question: RehearsalRequest;
  readonly before: Reply;
  /** Where the old version was asked. Absent in the journals of agents before 0.4. */
  readonly oldOrigin?: string;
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
  readonly problem?: CodedText;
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
  if (one.isPending) return false;
  const difference = differenceOf(one);
  // A page that wasn't served before is no worse for a defect.
  if (difference === undefined)
    return rules.brokenAnswers === 'stop' && isAnswered(one.before) && defectOf(one, rules) !== undefined;
  if (difference !== 'changed') return difference === 'broken';
  return rules.changedAnswers === 'stop' && !mayChange(one, rules);
}

/** Whether a reply may only be worse because the program is still warming up. */
export function isSlow({ before, after }: Compared): boolean {
  const isLate = after.assets?.some(({ isLate }) => isLate) || after.body?.end === 'stalled';
  return isLate || after.ms / 1000 > farSlower(before.ms / 1000);
}

/** The first defect of a reply that isn't intended. */
function defectOf({ question, before, after }: Compared, rules: GateRules): Defect | undefined {
  const isAccepted = ({ asset }: Defect): boolean =>
    isBelowAny(rules.accepted, question.path) ||
    (asset !== undefined &&
      (isBelowAny(rules.accepted, asset) || isIntended(rules.intended, question.host, asset)));
  return defectsOf(before, after).find((defect) => defect.isError || !isAccepted(defect));
}

/** Leaves out files that are gone, and that only the old version's pages name. */
function withoutRetired(all: readonly Compared[]): Compared[] {
  const old = new Set(all.flatMap(({ before }) => before.names ?? []));
  const current = new Set(all.flatMap(({ after }) => after.names ?? []));
  return all.filter(({ question: { path }, before, after }) => {
    const isGone = after.status === 404 || after.status === 410 || after.names !== undefined;
    return !(isGone && before.names === undefined && old.has(path) && !current.has(path));
  });
}

/** An access rule explains a redirect, a 401 or a 403, but no 404. */
function mayChange({ question: { host, path }, after: { status } }: Compared, rules: GateRules): boolean {
  const isRefusal = status < 400 || status === 401 || status === 403;
  return isBelowAny(rules.accepted, path) || (isRefusal && isIntended(rules.intended, host, path));
}

/** Judges the replies of the new version. */
export function judgeRehearsal(compared: readonly Compared[], rules: GateRules): RehearsalResult {
  const all = withoutRetired(compared);
  const refused = all.filter((one) => isRefused(one, rules));
  if (refused.length > 0) return { problem: differences(refused, rules) };
  const isAccepted = (one: Compared): boolean =>
    one.after.isMaintenance ?? (differenceOf(one) === 'changed' && mayChange(one, rules));
  const worse = all.filter((one) => (differenceOf(one) ?? defectOf(one, rules)) && !isAccepted(one));
  const couldStop = worse.some((one) => isRefused(one, { ...rules, brokenAnswers: 'stop' }));
  const hint = couldStop ? `. ${brokenAnswersHint}` : '';
  const warning = worse.length === 0 ? {} : { warning: differences(worse, rules).message + hint };
  const good = all.filter((one) => isAccepted(one) || (!worse.includes(one) && isAnswered(one.after)));
  if (good.length === 0)
    return { gap: `no rehearsed request was served (${listed(replies(all), 3)})`, ...warning };
  const seen = listed(replies(good), 3);
  if (!good.every(({ after }) => isRedirect(after))) return { found: seen, ...warning };
  const cause = good.some(ignoresHeaders) ? `, because ${untrustedWords}` : '';
  return { found: `saw only redirects (${seen})${cause}`, ...warning };
}

/** A load balancer answers even without backends, so nobody can use one that refuses each connection. */
export function refusedByBalancer(all: readonly Compared[]): CodedText | undefined {
  if (all.length === 0 || all.some(({ after }) => after.error !== 'ECONNREFUSED')) return undefined;
  const origins = listed([...new Set(all.map(({ question }) => question.origin))], 3);
  return coded('balancer-refuses', { origins });
}

const untrustedWords = `the service seems to ignore X-Forwarded-Proto from ${rehearsalAddress}`;

function ignoresHeaders({ question, after }: Compared): boolean {
  return after.wantsHttps === true && question.headers?.['x-forwarded-proto'] === 'https';
}

function isRedirect({ status }: Reply): boolean {
  return status < 400 && outcomeOf(status) === 'refused';
}

/** Whether it is 2xx or 3xx. */
export function isAnswered({ status }: Reply): boolean {
  return status > 0 && status < 400;
}

function replies(all: readonly Compared[]): string[] {
  return [
    ...new Set(
      all.map(
        ({ question, after }) =>
          `${nameOf(question, after)} ${after.isMaintenance ? 'maintenance page' : (after.error ?? statusText(after))}`,
      ),
    ),
  ];
}

/** What got this reply: `GET shop.example/cart`. */
export function nameOf({ host, path }: RehearsalRequest, { grpc }: Reply): string {
  return grpc === undefined ? `GET ${host}${path}` : `gRPC health check${host && ` of ${host}`}`;
}

/** `200`, or `SERVING` in gRPC. */
export function statusText({ status, grpc }: Reply): string {
  return grpc ?? `${status}`;
}

function differences(worse: readonly Compared[], rules: GateRules): CodedText {
  const defect = (one: Compared) => (differenceOf(one) === undefined ? defectOf(one, rules) : undefined);
  const texts = worse.map((one) => {
    const { question, before, after } = one;
    const name = `${nameOf(question, after)} at ${question.origin}`;
    const had = statusText(before);
    if (differenceOf(one) === undefined) return `${name} ${defect(one)?.text}`;
    if (after.status === 0) return `${name} got no answer (${after.error}), ${had} before`;
    if (after.status === before.status) return `${name} took ${after.ms} ms, ${before.ms} ms before`;
    const cause = ignoresHeaders(one) ? `: ${untrustedWords}` : '';
    return `${name} was answered with ${statusText(after)}, ${had} before${cause}`;
  });
  const canAccept = worse.every((one) => differenceOf(one) !== 'broken' && !defect(one)?.isError);
  const more = texts.length > 1 ? ` (${texts.length} rehearsed requests got worse)` : '';
  const failure = coded('rehearsal-worse', { detail: `${texts[0]}${more}` });
  const paths = worse.map((one) => defect(one)?.asset ?? one.question.path);
  return canAccept ? acceptable(failure, paths) : failure;
}
