import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { actions } from './actions.js';
import { formatRound, parseSchedule } from './schedule.js';
import { Soak } from './soak.js';

// Ten minutes of the soak test, which README.md in this folder describes.

const schedule = readFileSync(
  join(import.meta.dirname, '../../../../lab/subjects/soak/ci-schedule.txt'),
  'utf8',
);
const soak = await Soak.start();
t.teardown(() => soak.testbed.destroy());

for (const round of parseSchedule(schedule, actions)) {
  t.test(formatRound(round), { bail: true }, async (t) => {
    const { findings, timeline, requests } = await soak.play(round);
    t.comment(
      `${formatRound(round)}: ${requests.filter(({ error }) => error).length} of ${requests.length} requests failed`,
    );
    t.same(findings, [], 'no check fails', { timeline });
  });
}
