import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Test } from 'tap';
import { processes } from '../demo.js';
import { checkLooks } from './looks.js';
import { withOtherWords } from './other-words.js';
import {
  button,
  goTo,
  heading,
  names,
  post,
  row,
  runStory,
  type Story,
  section,
  serve,
  spec,
} from './story.js';

const second = `  api:
    blueprint: gateway
    nodes: all
    params: { port: 8081 }
`;
const change = (body: string, rollout: string, params = '') =>
  spec(body, `${params}${second}rollout: ${rollout}\n`);
const allAtOnce = '{ strategy: all-at-once, gate: { observe: 0s } }';

runStory(
  'failures and interruptions are handled in the console',
  [
    ['a change with failing requests is rolled back, and retried after its upstream is fixed', gateAndRetry],
    ['an aborted rollout can keep its changes', abortAndKeep],
    ['a rollback is stopped halfway', stopRollback],
    ['one of two services is drained', drainService],
  ],
  (story) => serve(story, names, change('first', allAtOnce)),
);

/** Starts an upstream whose response status can be changed. */
async function startUpstream(t: Test): Promise<{ address: string; answer: (status: number) => void }> {
  let status = 503;
  const server = createServer((_, response) => response.writeHead(status).end(`upstream says ${status}`));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => server.close());
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    answer: (next) => {
      status = next;
    },
  };
}

/** Sends requests to all nodes until the test ends. */
function sendRequests(t: Test, { cluster }: Story): void {
  const stop = new AbortController();
  t.teardown(() => stop.abort());
  void (async () => {
    while (!stop.signal.aborted) {
      await Promise.allSettled(names.map((_, index) => cluster.ask(index + 1)));
      await pause(100);
    }
  })();
}

async function gateAndRetry(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const upstream = await startUpstream(t);
  sendRequests(t, story);
  const gated =
    '{ gate: { observe: 10s, minRequests: 10, maxLatencyIncrease: 10000 }, rehearsal: { enabled: false } }';
  const bad = change('unseen', gated, `      upstreams: ["${upstream.address}"]\n`);
  await goTo(page, 'Apply');
  await page.getByText('Based on revision 1').waitFor();
  await page.getByLabel('Spec (YAML)').fill(bad);
  await button(page, 'Plan').click();
  await page.getByText('Gate: healthy; traffic: at most 1% more errors').waitFor();
  await page.getByText(/^The traffic of web.* is observed for 10 s on node-1, node-2, node-3\.$/).waitFor();
  await button(page, 'Apply…').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Apply', exact: true }).click();
  await heading(page, /^Rollout of revision 2 failed, rolled back/).waitFor();
  const failed = page.locator('li[data-node="node-1"]');
  await failed
    .getByText(/requests failed/)
    .first()
    .waitFor();
  await page.getByText('1 failed, 2 untouched').waitFor();
  await checkLooks(t, page, 'rollout-gate-failed');
  t.equal(await cluster.ask(1), 'first');
  upstream.answer(200);
  await button(page, 'Retry').click();
  await heading(page, /^Rollout of revision 2 succeeded/).waitFor();
  await page.getByText('3 of 3 done').waitFor();
  await page
    .getByText(/^web: traffic: \d+ requests in 10s/)
    .first()
    .waitFor();
  await page.getByText(/^The changed services are watched for another/).waitFor();
  await checkLooks(t, page, 'rollout-retried');
  t.equal(await cluster.ask(1), 'upstream says 200');
}

async function abortAndKeep(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/spec/apply', { spec: change('third', '{ strategy: canary, gate: { observe: 0s } }') });
  await page.getByText('The rollout of revision 3 is waiting for promotion').waitFor();
  await section(page, 'Show rollout').click();
  await withOtherWords(page, async (other) => {
    for (const name of ['Promote', 'Pause', 'Abort…']) await button(other, name).waitFor();
  });
  await button(page, 'Abort…').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Leave the nodes as they are').check();
  await checkLooks(t, page, 'rollout-abort-keep');
  await dialog.getByRole('button', { name: 'Abort and keep changes' }).click();
  await heading(page, /^Rollout of revision 3 aborted$/).waitFor();
  await button(page, 'Roll back…').waitFor();
  await checkLooks(t, page, 'rollout-aborted-kept');
  t.equal(await cluster.ask(1), 'third');
  t.not(await cluster.ask(2), 'third');
  await goTo(page, 'Nodes');
  await row(page, 'node-1').getByRole('cell', { name: '3', exact: true }).waitFor();
  await row(page, 'node-2').getByRole('cell', { name: '2', exact: true }).waitFor();
}

/** Stops or continues the gateways of two nodes, so that a rollback there takes as long as needed. */
function signalGateways(story: Story, signal: 'SIGSTOP' | 'SIGCONT'): void {
  for (const node of ['node-1', 'node-2']) {
    const directory = `${story.cluster.directoryOf(node)}/services/`;
    for (const { pid, line } of processes()) {
      if (line.includes(directory)) process.kill(pid, signal);
    }
  }
}

async function stopRollback(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/spec/apply', { spec: change('fourth', allAtOnce) });
  await goTo(page, 'Revisions');
  await page.getByRole('row', { name: /^4 active/ }).waitFor();
  const canary = '{ strategy: canary, canary: { nodes: 2 }, maxUnavailable: 1, gate: { observe: 0s } }';
  await post(story, '/spec/apply', { spec: change('fifth', canary) });
  await page.getByText('The rollout of revision 5 is waiting for promotion').waitFor();
  await section(page, 'Show rollout').click();
  signalGateways(story, 'SIGSTOP');
  t.teardown(() => signalGateways(story, 'SIGCONT'));
  await button(page, 'Abort…').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('2 nodes return to their previous revisions.').waitFor();
  await dialog.getByRole('button', { name: 'Abort and roll back' }).click();
  await heading(page, /^Rollout of revision 5 rolling back/).waitFor();
  await page.getByText('The changes are being rolled back.').waitFor();
  await checkLooks(t, page, 'rollout-undoing');
  await button(page, 'Stop rollback…').click();
  await dialog.getByText('Nodes in progress finish.').waitFor();
  await dialog.getByRole('button', { name: 'Stop rollback' }).click();
  await heading(page, /^Rollout of revision 5 aborted$/).waitFor();
  await page.getByText('is not restored yet').waitFor();
  signalGateways(story, 'SIGCONT');
  await page.getByText('1 of 3 done, 1 rolled back, 1 untouched').waitFor();
  await checkLooks(t, page, 'rollout-undoing-stopped');
  const answers = await Promise.all([1, 2].map((node) => cluster.ask(node)));
  t.same(answers.sort(), ['fifth', 'fourth'], 'one was rolled back, the other wasn’t');
}

async function drainService(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Nodes');
  await section(page, 'node-3').click();
  await button(page, 'Drain api').click();
  const dialog = page.getByRole('dialog', { name: 'Drain api on node-3?' });
  await dialog.getByText('Load balancers stop sending new requests to api').waitFor();
  await checkLooks(t, page, 'node-drain-service');
  await dialog.getByRole('button', { name: 'Drain' }).click();
  const services = page.getByRole('region', { name: 'Services' });
  await services.getByRole('listitem').filter({ hasText: 'api' }).getByText('draining').waitFor();
  t.equal(
    await services.getByRole('listitem').filter({ hasText: 'web' }).getByText('draining').count(),
    0,
    'the other service isn’t drained',
  );
  await checkLooks(t, page, 'node-drained-service');
  await button(page, 'Undrain').click();
  await services.getByText('draining').waitFor({ state: 'detached' });
}
