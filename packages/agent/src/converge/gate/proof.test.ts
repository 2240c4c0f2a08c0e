import type { RouteAnswers, TrafficWindow } from '@shoal/common';
import { gateRules } from '@shoal/common';
import { bucketCount, bucketOf } from '@shoal/common/latency-buckets';
import { seededRandom } from '@shoal/gossip/sim';
import { t } from 'tap';
import { type OtherEvidence, provesAtOnce, provesWithinLimits } from './proof.js';

/** Requests of 2 ms, of which `slow` took 200 ms. */
function traffic(ms: number, requests: number, { errors = 0, slow = 0 } = {}): TrafficWindow {
  const latency = new Array<number>(bucketCount).fill(0);
  latency[bucketOf(0.002)] = requests - slow;
  latency[bucketOf(0.2)] = slow;
  return { ms, requests, errors, latency };
}

const usual = gateRules(undefined);
/** 1,000 requests a second. */
const minute = traffic(60_000, 60_000);

t.test('500 good requests prove a change', (t) => {
  t.ok(provesWithinLimits(minute, traffic(500, 500), usual));
  t.ok(provesWithinLimits(undefined, traffic(300, 500), usual), 'also if the traffic before is unknown');
  t.notOk(provesWithinLimits(minute, traffic(499, 499), usual));
  t.notOk(provesWithinLimits(minute, traffic(100, 5000), usual), 'not within a moment');
  t.notOk(provesWithinLimits(minute, traffic(500, 500), gateRules({ minRequests: 501 })));
  t.end();
});

t.test('each failed request asks for more good ones', (t) => {
  t.notOk(provesWithinLimits(minute, traffic(500, 500, { errors: 1 }), usual));
  t.ok(provesWithinLimits(minute, traffic(800, 800, { errors: 1 }), usual));
  t.notOk(
    provesWithinLimits(minute, traffic(9000, 9000, { errors: 90 }), usual),
    'at the limit, nothing is enough',
  );
  const failing = traffic(60_000, 60_000, { errors: 60_000 });
  t.ok(provesWithinLimits(failing, traffic(500, 500, { errors: 5 }), usual), 'a repair');
  t.notOk(
    provesWithinLimits(failing, traffic(500, 500, { errors: 500 }), gateRules({ maxErrorRateIncrease: 0 })),
  );
  t.end();
});

t.test('a stricter limit asks for more requests', (t) => {
  const strict = gateRules({ maxErrorRateIncrease: 0.001 });
  t.notOk(provesWithinLimits(minute, traffic(4000, 4000), strict));
  t.ok(provesWithinLimits(minute, traffic(5000, 5000), strict));
  t.notOk(provesWithinLimits(minute, traffic(9000, 9000), gateRules({ maxErrorRateIncrease: 0 })));
  t.end();
});

t.test('slow requests count against it, unless the process is new', (t) => {
  t.ok(provesWithinLimits(minute, traffic(500, 500, { slow: 5 }), usual));
  t.notOk(provesWithinLimits(minute, traffic(500, 500, { slow: 20 }), usual));
  t.ok(provesWithinLimits(minute, traffic(500, 500, { slow: 500 }), gateRules(undefined, true)));
  t.end();
});

t.test('fewer answers than before prove nothing, because the others may hang', (t) => {
  t.notOk(provesWithinLimits(minute, traffic(1000, 900), usual));
  t.notOk(provesWithinLimits(minute, traffic(1000, 900), gateRules(undefined, true)));
  t.ok(provesWithinLimits(minute, traffic(1000, 990), usual));
  t.end();
});

t.test('however often the gate looks, it hardly ever proves a change beyond the limit', (t) => {
  const random = seededRandom(20);
  const provedOf1000 = (errorRate: number): number => {
    let proved = 0;
    for (let change = 0; change < 1000; change += 1) {
      let errors = 0;
      for (let requests = 1; requests <= 5000; requests += 1) {
        if (random() < errorRate) errors += 1;
        if (requests % 25 > 0) continue;
        if (!provesWithinLimits(undefined, { ms: requests, requests, errors, latency: [] }, usual)) continue;
        proved += 1;
        break;
      }
    }
    return proved;
  };
  t.equal(provedOf1000(0.001), 1000);
  t.ok(provedOf1000(0.01) <= 20);
  t.ok(provedOf1000(0.015) <= 2);
  t.equal(provedOf1000(0.03), 0);
  t.end();
});

t.test('after earlier nodes, 160 good requests are enough, but no error', (t) => {
  const earlier = { requests: 500, errors: 0 };
  t.ok(provesWithinLimits(minute, traffic(200, 200), usual, { earlier }));
  t.ok(provesWithinLimits(undefined, traffic(1600, 160), usual, { earlier }));
  t.notOk(provesWithinLimits(undefined, traffic(1400, 140), usual, { earlier }));
  t.notOk(provesWithinLimits(minute, traffic(499, 499, { errors: 1 }), usual, { earlier }));
  for (const weak of [
    { requests: 200, errors: 0 },
    { requests: 500, errors: 4 },
  ])
    t.notOk(provesWithinLimits(minute, traffic(200, 200), usual, { earlier: weak }));
  t.end();
});

t.test('each open request may be one that fails late', (t) => {
  t.ok(provesAtOnce(minute, traffic(600, 500), usual, { open: 0 }), 'none are missing');
  t.notOk(provesAtOnce(minute, traffic(500, 500), usual, { open: 2 }));
  t.ok(provesAtOnce(minute, traffic(2000, 2000), usual, { open: 2 }));
  t.notOk(provesAtOnce(minute, traffic(2900, 2850), usual, { open: 50 }));
  t.end();
});

t.test('a gate only ends at once when the rarer routes have been answered as before', (t) => {
  const first = gateRules({ observeMs: 10_000, adapts: true });
  const withOrders = (window: TrafficWindow, counts: Partial<RouteAnswers>): TrafficWindow => ({
    ...window,
    routes: [{ name: 'POST /orders', served: 0, refused: 0, failed: 0, status: 0, ...counts }],
  });
  const proves = (perMinute: number, counts: Partial<RouteAnswers>, other: OtherEvidence = {}) =>
    provesAtOnce(withOrders(minute, { served: perMinute }), withOrders(traffic(600, 600), counts), first, {
      ...other,
      open: 0,
    });
  t.notOk(proves(60, {}), 'three requests were to come');
  t.ok(proves(60, { served: 1 }));
  t.ok(proves(6, {}), 'waiting would hardly show it');
  t.notOk(proves(6, { refused: 1 }));
  t.notOk(proves(1200, { served: 12 }), 'a fifth of its requests may fail');
  t.ok(proves(1200, { served: 21 }));
  t.notOk(proves(1200, { served: 21, bodies: { empty: 21 } }));
  const earlier = { requests: 500, errors: 0 };
  t.ok(proves(1200, { served: 2 }, { earlier }));
  t.notOk(proves(1200, { served: 2, refused: 1 }, { earlier }));
  t.end();
});
