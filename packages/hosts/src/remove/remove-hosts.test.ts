import type { NodeView } from '@shoal/common';
import { t } from 'tap';
import { mostIdle } from '../ssh/each-host.js';
import { type RemovalOptions, removeHosts } from './remove-hosts.js';
import { leftoversScript, purgeScript, stopAgentScript, surveyScript } from './scripts.js';

// The scripts themselves run in test/lab/subjects/hosts/hosts-remove.test.ts.

const member = (name: string) => `clusterId ours\nnode ${name}\nexpiresAt 5000\ndata\nrunning\ninstalled\n`;

interface Case extends Partial<RemovalOptions> {
  readonly node?: Partial<NodeView>;
  readonly staysConnected?: boolean;
  readonly failing?: string;
}

/** `hosts`: what each one reports. */
async function remove(
  hosts: Record<string, string>,
  { node, staysConnected, failing, ...options }: Case = {},
) {
  const changes: string[] = [];
  const record = (what: string) => async (name: string) => void changes.push(`${what} ${name}`);
  const names = Object.keys(hosts);
  const results = await removeHosts({
    targets: names.map((name) => ({ name, host: name })),
    connect: async (target) => ({
      target,
      close: async () => {},
      async run(script) {
        if (script === surveyScript) return { code: 0, stdout: hosts[target.name] ?? '', stderr: '' };
        if (script !== leftoversScript)
          await record({ [purgeScript]: 'purge', [stopAgentScript]: 'stop' }[script] ?? script)(target.name);
        return { code: script === failing ? 1 : 0, stdout: '', stderr: 'its last words' };
      },
    }),
    cluster: {
      id: 'ours',
      nodes: names.map(
        (name) =>
          ({ name, connected: true, certificateExpiresAt: 5000, services: [{}], ...node }) as NodeView,
      ),
      drain: record('drain'),
      undrain: record('undrain'),
      remove: record('remove'),
      disconnects: async () => staysConnected !== true,
    },
    stopServices: false,
    confirm: async () => {},
    onProgress: () => {},
    ...options,
  });
  return { results, changes };
}

t.test('agents of load balancers stop first, and one failure stops no other host', async (t) => {
  const { results, changes } = await remove({ a: member('a'), b: '', c: `${member('c')}balancer` });
  t.strictSame(changes, ['stop c', 'stop a', 'remove a', 'remove c', 'purge a', 'purge c']);
  t.strictSame(
    results.map(({ outcome }) => outcome),
    ['removed', 'failed', 'removed'],
  );
});

t.test('nothing changes on a wrong machine, or where services would suffer', async (t) => {
  const noNode = { node: { name: 'other' } };
  const cases: [string, string, Case?][] = [
    [member('b'), 'is the node b'],
    [member('b'), 'is the node b', noNode],
    [`${member('a')}clusterId theirs`, 'another cluster', noNode],
    [`${member('a')}expiresAt 3000`, 'current certificate'],
    ['installed\nclusterId ours', "isn't a node"],
    ['installed\nstandalone', 'standalone', noNode],
    ['installed\nrunning', 'data directory', noNode],
    [member('a').replace('installed', ''), 'from a package'],
    [`${member('a')}supervisor process`, 'child processes'],
    [member('a'), 'still runs services', { stopServices: undefined }],
    [`${member('a')}services`, 'still runs services', { ...noNode, stopServices: undefined }],
    [member('a'), 'applying a change', { node: { status: 'converging' } }],
    [member('a'), 'is outdated', { stopServices: true, node: { needsUpgrade: 'agent' } }],
    [member('a'), 'Interrupted', { signal: AbortSignal.abort() }],
  ];
  for (const [a, message, options] of cases) {
    const { results, changes } = await remove({ a }, options);
    t.match(results, [{ error: { message } }], message);
    t.strictSame(changes, []);
  }
});

t.test('a host without services needs no choice, and stopped services lose their secrets', async (t) => {
  const idle = await remove({ a: member('a') }, { stopServices: undefined, node: { services: [] } });
  t.strictSame(idle.changes, ['stop a', 'remove a', 'purge a']);
  const { changes } = await remove({ a: member('a') }, { stopServices: true });
  t.strictSame(changes, [
    'drain a',
    'stop a',
    'shoal agent stop-services --delete-secrets a',
    'remove a',
    'purge a',
  ]);
});

t.test("a clone doesn't take the original out of the cluster", async (t) => {
  const { results, changes } = await remove({ a: member('a') }, { staysConnected: true, stopServices: true });
  t.match(results, [{ error: { message: 'may be a clone' } }]);
  t.strictSame(changes, ['drain a', 'stop a', 'undrain a', 'systemctl start shoal-agent a']);
});

t.test('a failed removal continues when it is repeated', async (t) => {
  const first = await remove({ a: member('a') }, { failing: purgeScript });
  t.match(first.results, [{ error: { message: 'its last words', hint: 'again' } }]);
  const second = await remove({ a: member('a') }, { node: { name: 'other' } });
  t.strictSame(second.changes, ['stop a', 'purge a']);
});

t.test("a node whose agent hasn't received its rename is removed under the new name", async (t) => {
  const node = { name: 'new', formerNames: ['old'] };
  t.strictSame((await remove({ new: member('old') }, { node })).changes, [
    'stop new',
    'remove new',
    'purge new',
  ]);
  const refused = { changes: { length: 0 }, results: [{ error: { message: 'renamed to new' } }] };
  t.match(await remove({ old: member('old') }, { node }), refused);
  const offline = { node: { ...node, connected: false } };
  t.match(
    await remove({ old: `${member('old')}expiresAt 3000` }, offline),
    refused,
    'it missed a certificate',
  );
  const namesake = `${member('old')}expiresAt 9000`;
  t.strictSame((await remove({ new: namesake }, { node })).changes, []);
  t.strictSame((await remove({ old: namesake }, offline)).changes, ['stop old', 'purge old']);
});

t.test('a long list keeps few connections, and those that needed a question', async (t) => {
  const open = new Set<string>();
  const names = Array.from({ length: 100 }, (_, n) => `web-${n}`);
  const { results } = await remove(Object.fromEntries(names.map((name) => [name, ''])), {
    async connect(target) {
      const { name } = target;
      open.add(name);
      return {
        target,
        prompted: name === 'web-99',
        close: async () => void open.delete(name),
        run: async () => ({ code: open.has(name) ? 0 : 1, stdout: member(name), stderr: '' }),
      };
    },
    confirm: async () => void t.strictSame([open.size, open.has('web-99')], [mostIdle + 1, true]),
  });
  t.ok(results.every(({ outcome }) => outcome === 'removed'));
  t.equal(open.size, 0);
});
