import type { Plan, PlanRollout } from '@shoal/common';
import { test } from 'tap';
import { diffOf } from '../../commands/changes/revision.js';
import { changeLines, diffText } from './changes.js';
import { planSummary, planText } from './plan.js';
import { plannedNodesText } from './planned-nodes.js';
import { plannedRolloutText } from './planned-rollout.js';
import { strategyLine } from './strategy.js';
import { palette } from './text.js';

const plain = palette({ isTTY: false });

test('each change has one line, unless it is large', async (t) => {
  const text = changeLines(
    [
      { kind: 'changed', path: 'services.web.params.port', before: 80, after: 81 },
      { kind: 'added', path: 'services.api', after: { blueprint: 'nginx' } },
      { kind: 'removed', path: 'services.old', before: 'x' },
    ],
    plain,
  );
  t.equal(
    text,
    '~ services.web.params.port: 80 -> 81\n+ services.api: {"blueprint":"nginx"}\n- services.old: "x"\n',
  );
  const gw = { blueprint: 'krakend', nodes: ['gw-1', 'gw-2'], params: { version: '2.7', port: 8080 } };
  t.equal(
    changeLines([{ kind: 'added', path: 'services.gw', after: gw }], plain),
    `+ services.gw:
    blueprint: krakend
    nodes:
      - gw-1
      - gw-2
    params:
      version: "2.7"
      port: 8080
`,
  );
  t.equal(diffText('-a\n+b\n c', plain), '-a\n+b\n c');
});

const gate = { observeMs: null, maxErrorRateIncrease: 0.01, maxLatencyIncrease: 0.5, minRequests: 20 };

test('a planned rollout shows strategy, batches, waiting times and gate', async (t) => {
  const rollout: PlanRollout = {
    strategy: 'canary',
    batches: [['a'], Array.from({ length: 20 }, (_, n) => `n${n}`)],
    atOnce: 5,
    promoteAfterMs: null,
    onFailure: 'undo',
    gate,
    watched: [
      { service: 'web', nodes: ['a'], observeMs: 10_000 },
      { service: 'web', nodes: ['n0', 'n1'], observeMs: 3000 },
      { service: 'web', nodes: ['n2'], observeMs: 0 },
    ],
    unwatched: [{ service: 'cache', why: 'untold' }],
  };
  t.equal(
    plannedRolloutText(rollout),
    `
Rollout: canary first, in 2 batches, at most 5 at once
  batch 1 (the canary): a
  batch 2: 20 nodes: n0, n1, n2, n3, n4, n5, n6, n7 and 12 more
  after the canary it waits to be promoted: shoal rollout promote
  gate: healthy; traffic: at most 1% more errors, p95 at most 50% longer than before, if there are at least 20 requests
    the traffic of web is observed for about 10s on a; for about 3s on n0, n1; not on n2
    the traffic of a reloaded service may be observed for less time, or not at all if the service is idle
    the traffic of cache can't be observed, because none of its log sources reports requests
  if a node fails, all changed nodes are rolled back
`,
  );
  const fixed = plannedRolloutText({ ...rollout, gate: { ...gate, observeMs: 10_000 } });
  t.notMatch(fixed, /about|idle/, 'a time that the spec sets is never shortened');
  const plainOne = {
    ...rollout,
    strategy: 'one-by-one',
    batches: [['a'], ['b']],
    atOnce: 1,
    watched: [],
    unwatched: [],
  } as const;
  const text = plannedRolloutText({ ...plainOne, onFailure: 'stop', gate: { ...gate, observeMs: 0 } });
  t.match(text, "Rollout: one node after another: a, b\n  gate: healthy; traffic isn't observed\n");
  t.match(text, '  if a node fails, it is rolled back and the rollout stops');
  t.match(
    plannedRolloutText({ ...rollout, promoteAfterMs: 600_000 }),
    /continues automatically .* healthy for 10m\n/,
  );
  const many = Array.from({ length: 30 }, (_, n) => [`a${n}`, `b${n}`]);
  t.match(
    plannedRolloutText({ ...rollout, strategy: 'batches', batches: many }),
    /batch 12: a11, b11\n {2}and 18 more batches, 36 nodes\n {2}gate/,
  );
  t.match(plannedRolloutText({ ...rollout, batches: [] }), /none, all nodes already run this/);
});

test('a plan shows what it is compared with, and earlier failures of the same content', async (t) => {
  const node = { action: 'change', services: ['web'], differences: [], note: '', refused: '' };
  const text = planText(
    {
      basedOn: 8,
      against: 'revision 8 (aborted, undone; nodes run 7)',
      changes: [],
      blueprints: [],
      text: '',
      nodes: [
        { ...node, node: 'node-1', refused: 'web/conf: nginx -t failed' },
        { ...node, node: 'node-2' },
      ],
      rollout: {
        ...{ strategy: 'one-by-one', batches: [['node-1'], ['node-2']], atOnce: 1 },
        ...{ promoteAfterMs: null, onFailure: 'undo', gate, unwatched: [] },
      },
      secrets: [],
      warnings: [],
    },
    plain,
  );
  t.match(
    text,
    /^No changes compared with revision 8 \(aborted, undone; nodes run 7\), but not all nodes run it\.\n/,
  );
  t.match(
    text,
    '  node-1: change (web)\n    refused this earlier: web/conf: nginx -t failed\n  node-2: change (web)\n',
  );
});

test('nodes with the same changes are grouped, refusals first', async (t) => {
  const differing = (node: string, problem = '') => {
    const difference = `--- /srv/${node}/conf\n-a\n+b\n`;
    const differences = [{ service: 'web', step: 'conf', difference, problem }];
    return { node, action: 'change', services: ['web'], differences, note: '', refused: '' };
  };
  const untouched = { ...differing('n4'), differences: [] };
  const nodes = [differing('n1'), differing('n2'), differing('n3', 'no\n'), untouched];
  t.equal(
    plannedNodesText(nodes, plain, true),
    `  n3: change (web)
    web/conf
      --- /srv/n3/conf
      -a
      +b
      refused: no
  n1, n2: change (web)
    web/conf
      --- /srv/{node}/conf
      -a
      +b
  n4: change (web)  no differences on the host
`,
  );
  t.equal(plannedNodesText([untouched], plain, false), '  n4: change (web)\n', 'no dry run');
});

test('a dry run ends with the services that would restart or reload', async (t) => {
  const planned = (node: string, actions: Record<string, string>, problem = '') => {
    const differences = Object.entries(actions).map(([service, action]) => ({
      service,
      step: 'run',
      difference: action,
      problem,
      action,
    }));
    return { node, action: 'change', services: Object.keys(actions), differences, note: '', refused: '' };
  };
  const nodes = [
    planned('n1', { lb: 'reload', db: 'restart' }),
    planned('n2', { db: 'restart', shop: 'start' }),
  ];
  t.match(plannedNodesText(nodes, plain, true), /\n\nWould restart db on n1, n2\nWould reload lb on n1\n$/);
  t.notMatch(
    plannedNodesText([planned('n1', { db: 'restart' }, 'no')], plain, true),
    'Would',
    'it is refused',
  );
});

test('revisions that only differ in the value of a secret are different', async (t) => {
  const same = { from: 10, to: 11, changes: [], secrets: [], text: '' };
  t.equal(diffOf(same, plain), 'Revisions 10 and 11 are the same.\n');
  const secrets = [{ name: 'backend-key', services: ['gw'], before: 'a1b2', after: 'c3d4' }];
  t.equal(diffOf({ ...same, secrets }, plain), '~ secret backend-key: changed (gw), version a1b2 -> c3d4\n');
});

test('the rollout of a restored revision is described before it starts', async (t) => {
  t.equal(
    strategyLine({ strategy: 'canary', canary: { nodes: ['node-1'] } }, 16),
    'strategy canary from revision 16: waits for promotion after node-1\n',
  );
  t.equal(
    strategyLine({ strategy: 'canary', canary: { nodes: '10%', promote: '5m' } }, 16),
    'strategy canary from revision 16: continues automatically after the first 10% of the nodes stayed healthy for 5m\n',
  );
  t.match(strategyLine({ strategy: 'canary' }, 16), 'waits for promotion after the first node');
  t.equal(
    strategyLine({ strategy: 'canary' }, 16, 'batches'),
    'strategy batches as requested (revision 16 has canary): batches of 25% of the nodes\n',
  );
  t.equal(strategyLine(undefined, 3), 'strategy one-by-one from revision 3: one node after another\n');
});

test('what would be created is shown, also if the spec is the same', async (t) => {
  const plan: Plan = {
    ...{ basedOn: 1, against: 'revision 1', changes: [], blueprints: [], text: '', nodes: [] },
    rollout: {
      strategy: 'one-by-one',
      batches: [],
      atOnce: 1,
      promoteAfterMs: null,
      onFailure: 'undo',
      gate,
      unwatched: [],
    },
    create: { secrets: ['key'], certificates: [{ name: 'db', hosts: ['db.internal'] }] },
    secrets: [],
    warnings: [],
  };
  const lines = `+ secret key: will be created with a random value
+ certificate db: will be issued by the cluster's CA for db.internal
`;
  t.match(planText(plan, plain), `Changes compared with revision 1:\n${lines}`);
  t.match(planSummary(plan, plain), lines);
});
