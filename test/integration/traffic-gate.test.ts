import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeView, RolloutView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';
import { describeLoad } from '../load/report.js';
import { startLoad } from '../load/start-load.js';

// What the traffic gate does by default, under load and without any setting in the spec.

const network = '127.87.0';
const targets = [1, 2, 3].map((n) => `http://${network}.${n}:8080`);
/** Nothing listens there. */
const upstreams = `upstreams: ["${network}.9:9"]`;

test('a change that makes requests fail is stopped on the first node', { timeout: 400_000 }, async (t) => {
  const cwd = await temporaryDirectory(t);
  await startDemo(t, cwd, network);
  const good = await readFile(join(cwd, '.shoal-demo/cluster.yaml'), 'utf8');
  const bad = good.replace(/body: .*/, upstreams);
  const apply = async (spec: string) => {
    await writeFile(join(cwd, 'changed.yaml'), spec);
    return await shoal(cwd, 'apply', 'changed.yaml');
  };
  const nodes = async () => JSON.parse((await shoal(cwd, 'node', 'ls', '--json')).stdout) as NodeView[];
  const load = startLoad({ targets, requestsPerSecond: 150 });
  let isStopped = false;
  const stop = () => {
    isStopped = true;
    return load.stop();
  };
  t.teardown(async () => {
    if (!isStopped) await stop();
  });
  const figures = async () => {
    const { stdout } = await shoal(cwd, 'stats', '--json');
    return JSON.parse(stdout) as { values: Record<string, number> }[];
  };
  await until('requests on every node', async () => {
    const sampled = await figures();
    return (
      sampled.length === 3 && sampled.every(({ values }) => (values['service.web.requests_per_s'] ?? 0) > 0)
    );
  });

  await t.test('a plan shows what is watched, and equal changes once', async (t) => {
    await writeFile(join(cwd, 'bad.yaml'), bad);
    const { code, stdout, stderr } = await shoal(cwd, 'plan', 'bad.yaml', '--on-nodes');
    t.equal(code, 0, stderr);
    t.match(
      stdout,
      'the traffic of web is observed for about 10s on node-1; for about 3s on node-2, node-3\n',
    );
    t.match(stdout, '  rehearsal of web: GET /\n  changed services are watched for 2m after the end\n');
    t.match(stdout, '  node-1, node-2, node-3: change (web)\n');
  });

  await t.test('the first node is rolled back, the others are not changed', async (t) => {
    const { code, stdout, stderr } = await apply(`${bad}\nrollout: { rehearsal: { enabled: false } }\n`);
    t.equal(code, 7, stdout + stderr);
    // The route is named if the gate decides before it has 20 requests.
    t.match(
      stderr,
      /failed on node-1, service web, step gate: ([\d.]+ %|\d+) of \d+ requests failed (in the|for GET) /,
    );
    const rollout = JSON.parse((await shoal(cwd, 'rollout', 'show', '--json')).stdout) as RolloutView;
    t.match(rollout, {
      status: 'failed',
      undone: true,
      nodes: [{ status: 'failed' }, { status: 'untouched' }, { status: 'untouched' }],
    });
    const report = await stop();
    const failed = report.standardFailures;
    const share = failed / report.requests;
    t.comment(`${failed} of ${report.requests} requests failed: ${(share * 100).toFixed(2)} %`);
    t.comment(describeLoad(report));
    t.ok(failed > 0 && share < 0.1, `${failed} of ${report.requests}`);
    const others = targets.slice(1).map((target) => report.targets[target]?.standard);
    t.same(others, [0, 0], 'the other nodes kept serving');
    for (const target of targets) t.equal((await fetch(target)).status, 200, target);
  });

  await t.test('a change that turns 200 into 404 is refused, unless that is accepted', async (t) => {
    const missing = good.replace(/body: .*/, '$&\n      extraConfig: "location = / { return 404; }"');
    const refused = await apply(missing);
    t.equal(refused.code, 7);
    t.match(
      refused.stderr,
      /step rehearsal: GET \/ at \S+ was answered with 404, 200 before\. .* --accept \/,/,
    );
    const accepted = await shoal(cwd, 'apply', 'changed.yaml', '--accept', '/');
    t.equal(accepted.code, 0, accepted.stderr);
    t.match(accepted.stdout, /node-3 web: not verified: .*; rehearsal: GET \/ 404\n/);
    t.match(accepted.stdout, /watched for another .*\. To wait: shoal rollout watch --wait --revision 4\n/);
  });

  await t.test('a cluster on which every request fails can be repaired by a change', async (t) => {
    const ungated = await apply(`${bad}\nrollout: { gate: { observe: 0s } }\n`);
    t.equal(ungated.code, 0, ungated.stderr);
    const failing = startLoad({ targets, requestsPerSecond: 60 });
    await until('failing requests to be counted', async () => {
      const sampled = await figures();
      return sampled.length === 3 && sampled.every(({ values }) => values['service.web.error_rate'] === 1);
    });
    const repaired = await apply(good);
    await failing.stop();
    t.equal(repaired.code, 0, repaired.stdout + repaired.stderr);
    for (const target of targets) t.equal((await fetch(target)).status, 200, target);
    t.same(
      (await nodes()).map(({ status }) => status),
      ['ok', 'ok', 'ok'],
    );
  });
});
