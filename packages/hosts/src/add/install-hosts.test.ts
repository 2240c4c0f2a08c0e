import { ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { copyScript, installScript } from './package-scripts.js';
import { World } from './world.test.support.js';

const install = installScript('deb');

function lose(): never {
  throw new ShoalError('ssh-connection-lost', 'no route');
}

function oneHost() {
  const world = new World();
  return { world, host: world.host('a') };
}

t.test('hosts are added a few at a time, and a second run changes nothing', async (t) => {
  const world = new World();
  for (const name of 'abcde') world.host(name);
  t.match(
    await world.add({ parallel: 2 }),
    [...'abcde'].map((host) => ({ host, outcome: 'added', message: 'serves web' })),
  );
  t.match(await world.add({ parallel: 2 }), Array(5).fill({ outcome: 'unchanged' }));
  t.match(world, { mostConnections: 2, connections: 0, downloads: 3 });
  t.same(
    world.tokens.map(({ state }) => state),
    Array(5).fill('used'),
  );
  t.notMatch(JSON.stringify(world.events), 'secret-');
});

t.test("failures don't stop other hosts, and a failed check leaves the host alone", async (t) => {
  const { world, host } = oneHost();
  host.check = {
    ready: false,
    findings: [{ topic: 'license', status: 'problem', text: 'Too many', remedy: 'Get a license' }],
  };
  world.host('b').intercept = (script) =>
    script === copyScript ? { code: 1, stderr: 'cat: write error: No space left on device' } : undefined;
  world.host('c');
  t.match(await world.add({ parallel: 1 }), [
    { outcome: 'failed', step: 'check', message: 'Too many', hint: 'Get a license' },
    { outcome: 'failed', step: 'copy', reason: 'host-disk-full' },
    { outcome: 'added' },
  ]);
  t.same(host.scripts, []);
});

t.test('a lost connection or an interruption at any script is overcome, and leaves no token', async (t) => {
  const plain = oneHost();
  await plain.world.add();
  for (let at = 1; at <= plain.host.scripts.length; at += 1) {
    for (const isInterrupted of [false, true]) {
      const { world, host } = oneHost();
      const stop = new AbortController();
      host.intercept = () => {
        if (host.scripts.length !== at) return undefined;
        if (isInterrupted) stop.abort();
        return lose();
      };
      if (isInterrupted) t.match(await world.add({ signal: stop.signal }), [{ outcome: 'interrupted' }]);
      t.match(await world.add(), [{ outcome: 'added' }], `script ${at}`);
      t.same(
        [world.tokens.filter(({ state }) => state === 'active'), host.copied, world.connections],
        [[], [], 0],
      );
      t.ok(host.scripts.filter((script) => script === copyScript).length <= 4, 'copies are reused');
    }
  }
});

t.test('a command that a shutdown ends is repeated after the reboot', async (t) => {
  const { world, host } = oneHost();
  const answers = [{ code: 143 }, { stdout: 'stopping\n' }, { stdout: 'stopping\n' }];
  host.intercept = () => (host.scripts.includes(install) ? answers.shift() : undefined);
  t.match(await world.add(), [{ outcome: 'added' }]);
  t.match(world.waits, [/connection was lost/, /shutting down/]);
});

t.test('a host that stays away or always crashes fails in the end', async (t) => {
  const { world, host } = oneHost();
  host.intercept = lose;
  world.host('b').intercept = (script) => (script === install ? lose() : undefined);
  t.match(await world.add({ timeoutMs: 20 }), [
    { reason: 'host-wait-timeout', message: /for the host: no route/ },
    { reason: 'ssh-connection-lost', step: 'install' },
  ]);
});

t.test('it waits for a controller that restarts', async (t) => {
  const { world } = oneHost();
  world.outage = 3;
  t.match(await world.add(), [{ outcome: 'added' }]);
  t.same(world.waits, ["the controller doesn't answer"]);
});

t.test(
  "an agent that is refused or can't start fails with its own words, and its token is revoked",
  async (t) => {
    const { world, host } = oneHost();
    const refusal = {
      level: 'error',
      msg: 'the controller rejected the enrollment; retrying every minute',
      reason: 'no license',
      hint: 'Install one',
    };
    Object.assign(host, { joinsAs: null, journal: JSON.stringify(refusal) });
    Object.assign(world.host('b'), {
      joinsAs: null,
      journal: 'error: unknown key\nshoal-agent.service: Main process exited\n'.repeat(2),
    });
    t.match(await world.add(), [
      { step: 'join', message: "The agent can't join: no license", hint: 'Install one' },
      { step: 'join', message: 'The agent stops after each start: unknown key' },
    ]);
    t.match(world.tokens, [{ state: 'revoked' }, { state: 'revoked' }]);
  },
);

t.test('an outdated check never takes over another node', async (t) => {
  const { world, host } = oneHost();
  Object.assign(host, { identities: 'identity.json theirs', isActive: true });
  world.host('b');
  world.nodes.set('b', { connected: true });
  t.match(await world.add(), [{ message: /another cluster/ }, { message: 'Another host has joined as b' }]);
  t.notOk(host.scripts.includes('systemctl stop shoal-agent'));
  t.same(world.tokens, []);
});

t.test('a node without a target, or one that retries, does not serve yet', async (t) => {
  const { world, host } = oneHost();
  host.joinsAs = { desired: null };
  t.match(await world.add({ timeoutMs: 20 }), [{ step: 'serve', reason: 'host-wait-timeout' }]);
  const desired = { hash: 'h', revision: 1 };
  const failure = { service: 'web', step: 'package', message: 'no network', output: '', undone: true };
  const node = { ...world.nodes.get('a'), desired, failed: { ...desired, failure } };
  world.nodes.set('a', { ...node, retry: { ...failure, attempt: 2, nextAt: 0 } });
  const adding = world.add();
  await until('the retry to be reported', () => world.waits.includes('no network'));
  world.nodes.set('a', node);
  t.match(await adding, [
    { reason: 'host-service-failed', message: 'Step package of service web failed: no network' },
  ]);
});

t.test('a node gets a proxy once, unless its agent is too old for the setting', async (t) => {
  const { world, host } = oneHost();
  const proxy = { url: 'http://proxy.example:3128', user: 'shoal', password: 'hidden' };
  await world.add();
  t.match(await world.add({ proxy }), [{ outcome: 'added' }]);
  const configured = () =>
    world.events.findLast((event) => event.type === 'step' && event.step === 'configure');
  t.match(configured(), { state: 'done', text: 'the proxy is set' });
  t.match(await world.add({ proxy }), [{ outcome: 'unchanged' }]);
  t.match(configured(), { state: 'skipped' });
  world.nodes.set('a', { ...world.nodes.get('a'), agentVersion: '0.2.0' });
  t.match(await world.add({ proxy: { url: 'http://other.example' } }), [{ hint: 'shoal upgrade' }]);
  t.match(host.config, proxy.url);
  t.notMatch(host.config + JSON.stringify(world.events), proxy.password);
});
