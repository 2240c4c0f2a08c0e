import type { TrafficWindow } from '@shoal/common';
import { gateRules } from '@shoal/common';
import { bucketCount, bucketOf } from '@shoal/common/latency-buckets';
import { seededRandom } from '@shoal/gossip/sim';
import { t } from 'tap';
import { provesWithinLimits } from './proof.js';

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
