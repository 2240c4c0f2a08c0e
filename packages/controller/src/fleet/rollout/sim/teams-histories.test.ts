import { loadBlueprints } from '@shoal/common';
import t from 'tap';
import { History } from './history.test.support.js';

// SHOAL_SEEDS=FIRST-LAST plays others.
const [first = 1, last = first] = (process.env['SHOAL_SEEDS'] ?? '1-12').split('-').map(Number);

const blueprint = `name: web
version: 1.0.0
description: a service for tests
parameters:
  code: {type: integer, description: its release}
  setting: {type: integer, description: one of its settings}
steps:
  - {id: conf, type: file, path: /tmp/web.conf, content: "{{ params.code }} {{ params.setting }}"}
process: {command: [/bin/true]}
`;

t.test(
  'no service runs a version that its own changes did not ask for, and nothing waits for ever',
  async (t) => {
    const blueprints = await loadBlueprints([t.testdir({ web: { 'blueprint.yaml': blueprint } })]);
    const seen = new Set<string>();
    for (let seed = first; seed <= last; seed += 1) {
      const history = new History(seed, blueprints);
      await history.play(80);
      for (const situation of history.seen) seen.add(situation);
      if (first === last) console.log(history.trace.join('\n'));
      t.strictSame(history.problems.slice(0, 3), [], `seed ${seed}`);
    }
    if (first === last) return;
    for (const situation of ['started failed', 'started superseded', 'queued failed', 'correction succeeded'])
      t.ok(seen.has(situation), situation);
  },
);
