import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { ManifestService } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { balancer, change, goodMinute, other, type Scene, scene } from '../drain/scene.test.support.js';
import { fetchText, manifestOf, notesOf, startHost } from '../testing/harness.test.support.js';

const [toyPort, lbPort] = [18_741, 18_742];
const pool = () => fetchText(`http://127.41.0.1:${lbPort}/`);
const names = '{{ members | serving: "toy" | map: "name" | join: "," }}';

function serve({ host }: Scene, name: string): void {
  host.members = host.members.with(1, { ...other('toy:h,lb:h'), name });
  host.converger.factsChanged();
}

async function follows(s: Scene, name: string): Promise<void> {
  serve(s, name);
  await until(`${name} in the pool`, async () => (await pool()) === name);
}

/** A command that runs until the test ends it. */
function slow({ directory }: Scene, name: string) {
  const path = `${directory}/${name}`;
  return {
    command: ['sh', '-c', 'touch "$0"; while [ -e "$0" ] && [ ! -e "$0.end" ]; do sleep 0.1; done', path],
    begun: () => until(name, () => existsSync(path)),
    end: () => writeFileSync(`${path}.end`, ''),
  };
}

/** The same load balancer with another configuration. */
function edited(lb: ManifestService): ManifestService {
  const steps = lb.steps.map((step) =>
    step.type === 'file' ? { ...step, content: `${step.content} ` } : step,
  );
  return { ...lb, steps };
}

t.test(
  "a load balancer follows during another service's step and its undo, and isn't rolled back",
  async (t) => {
    const s = await scene(t, toyPort);
    await change(s, 1, [balancer(s, lbPort), s.service('one')]);
    const [step, undo] = [slow(s, 'step'), slow(s, 'undo')];
    const steps: ManifestService['steps'] = [
      { type: 'exec', id: 'slow', command: step.command, undo: undo.command },
      { type: 'exec', id: 'fails', command: ['false'] },
    ];
    const changing = change(s, 2, [balancer(s, lbPort), s.service('two', { steps })]);
    await step.begun();
    await follows(s, 'a');
    step.end();
    await undo.begun();
    await follows(s, 'b');
    undo.end();
    t.match((await changing).failure, { step: 'fails', undone: true });
    t.strictSame(notesOf(s.directory, 'lb'), ['start', 'reload', 'reload']);
  },
);

for (const turn of ['before', 'after']) {
  t.test(`a load balancer that the revision changes too follows ${turn} its turn`, async (t) => {
    const s = await scene(t, toyPort);
    await change(s, 1, [balancer(s, lbPort)]);
    const step = slow(s, 'step');
    const steps = [{ type: 'exec', id: 'slow', command: step.command } as const];
    const services = [s.service('one', { steps }), edited(balancer(s, lbPort))];
    const changing = change(s, 2, turn === 'before' ? services : services.toReversed());
    await step.begun();
    await follows(s, 'a');
    t.equal(readFileSync(`${s.directory}/lb.json`, 'utf8').endsWith(' '), turn === 'after');
    step.end();
    t.equal((await changing).failure, null);
    t.equal(await pool(), 'a');
    t.strictSame(notesOf(s.directory, 'lb'), ['start', 'reload', 'reload'], 'the former pool never returns');
  });
}

t.test('a load balancer follows during its own drain and gate', async (t) => {
  const s = await scene(t, toyPort, [other('toy:h,lb:h')]);
  const lb = { ...balancer(s, lbPort), drain: { settle: '50ms', quiet: '20ms', timeout: '5m' } };
  await change(s, 1, [lb]);
  Object.assign(s.traffic, { seen: Number.POSITIVE_INFINITY, before: goodMinute });
  const restarted = { ...edited(lb), process: { ...lb.process, environment: { NEW: '1' } } };
  const changing = change(s, 2, [restarted], { observeMs: 300_000 });
  await until('its drain', () => s.host.converger.draining().includes('lb'));
  await follows(s, 'a');
  s.traffic.seen = undefined;
  await until('its gate', () => s.told().includes('gate:started'));
  t.equal(await pool(), 'a');
  await follows(s, 'b');
  const looks = s.traffic.asked.length;
  await until('more health checks', () => s.traffic.asked.length > looks + 2);
  s.traffic.after = { ...goodMinute, errors: 6000 };
  t.match((await changing).failure, { step: 'gate', message: /failed/, undone: true });
  t.equal(await pool(), 'b');
});

t.test("a local proxy gets its nodes during its own service's step", async (t) => {
  const s = await scene(t, toyPort);
  const [path, step] = [`${s.directory}/members`, slow(s, 'step')];
  const list = { type: 'file', id: 'proxy.db.members', path, content: names } as const;
  await change(s, 1, [s.service('one', { steps: [list] })]);
  const steps = [list, { type: 'exec', id: 'slow', command: step.command } as const];
  const changing = change(s, 2, [s.service('two', { steps })]);
  await step.begun();
  serve(s, 'a');
  await until('the new node', () => readFileSync(path, 'utf8') === 'a');
  step.end();
  t.equal((await changing).failure, null);
  serve(s, 'two');
  await until('the first node again', () => readFileSync(path, 'utf8') === 'two');
});

t.test("a service that fails with the new members doesn't keep them from a load balancer", async (t) => {
  const s = await scene(t, toyPort);
  const command = ['test', names, '=', 'two'];
  const steps = [{ type: 'exec', id: 'picky', check: command, command } as const];
  await change(s, 1, [s.service('one', { steps }), balancer(s, lbPort)]);
  await follows(s, 'a');
  await until('the end', () => s.host.converger.report().state === 'IDLE');
  t.ok(s.host.kinds().includes('picky:failed'));
  t.equal(await pool(), 'a');
});

t.test('what a killed agent has left of a side attempt is applied again', async (t) => {
  const s = await scene(t, toyPort);
  const { dataDir, members } = s.host;
  await s.host.converge(manifestOf(1, balancer(s, lbPort)));
  await s.host.converger.stop();
  const [left, config] = [`${dataDir}/converge/side-attempts/lb`, `${s.directory}/lb.json`];
  mkdirSync(left, { recursive: true });
  writeFileSync(config, readFileSync(config, 'utf8').replace('"two"', '"gone"'));
  const host = await startHost(t, { dataDir, members, address: '127.41.0.1' });
  await until('the pool', async () => (await pool()) === 'two');
  await host.settled();
  t.notOk(existsSync(left));
});
