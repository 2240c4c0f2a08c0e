import { countAt, noRequests, type TrafficWindow, type Unanswered, waitStep } from '@shoal/common';
import { bucketOf } from '@shoal/common/latency-buckets';

/** One request. Times are seconds. */
export interface Visit {
  /** Until the backend answers. Default: about 50 ms. */
  readonly takes?: number;
  /** Until the client gives up. Default: never. */
  readonly patience?: number;
  readonly fails?: boolean;
}

/** A route whose requests are played one by one, and only show once they have ended. */
export interface AddedRoute {
  readonly perSecond: number;
  /** `second`: from the change; negative before it. Undefined: no request is sent. */
  readonly visit: (second: number, random: () => number) => Visit | undefined;
}

/** After this, a load balancer answers with 504, seconds. */
const readTimeout = 30;

/** Returns the requests that began between two seconds, as the log shows them at the later one. */
export function recordRoute(
  { perSecond, visit }: AddedRoute,
  random: () => number,
  [changeAt, endAt]: readonly [number, number],
): (since: number, until: number) => TrafficWindow {
  const all: { at: number; seconds: number; bucket: number; status: number }[] = [];
  for (let at = 0; at < endAt; at += Math.log(1 / (1 - random())) / perSecond) {
    const one = visit(at - changeAt, random);
    if (one === undefined) continue;
    const { takes = 0.02 + 0.06 * random(), patience = Number.POSITIVE_INFINITY, fails } = one;
    const seconds = Math.min(takes, patience, readTimeout);
    const unanswered = seconds === patience ? 499 : 504;
    all.push({
      at,
      seconds,
      bucket: bucketOf(seconds),
      status: seconds < takes ? unanswered : fails ? 502 : 200,
    });
  }
  return (since, until) => {
    // The old version's requests have ended before the new one starts.
    const logged = all.filter(
      ({ at, seconds }) => at >= since && at + (until === changeAt ? 0 : seconds) < until,
    );
    if (logged.length === 0) return noRequests;
    const [latency, waits, errorsBySecond]: [number[], number[], number[]] = [[], [], []];
    const unanswered: Unanswered[] = [];
    for (const { at, bucket, status } of logged) {
      const [second, step] = [Math.floor(at - since), waitStep(bucket)];
      countAt(latency, bucket);
      countAt(waits, step);
      if (status >= 500) countAt(errorsBySecond, second);
      if (status === 499 || status === 504) unanswered.push({ second, step, count: 1 });
    }
    const having = (status: number): number => logged.filter((one) => one.status === status).length;
    const [served, failed] = [having(200), having(502) + having(504)];
    const bodies = { json: served, abandoned: having(499) };
    const route = { name: 'POST /added', served, refused: 0, failed, status: 0, bodies };
    const routes = [{ ...route, waits, unanswered, errorsBySecond }];
    return { ms: 0, requests: logged.length, errors: failed, errorsBySecond, latency, routes };
  };
}
