// Goes through the table of operations: each that changes something refuses an outdated base, or says why it needs none.
import {
  type ApplyResult,
  CertificateAuthority,
  isOutdated,
  type OperationInput,
  type OperationName,
  type OperationOutput,
  ShoalError,
  sha256,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { admin, agents, blueprint, ended, fixture, start } from './controller.test.support.js';
import { withoutBase } from './outdated-bases.test.support.js';
import type { FakeAgent } from './serve/link/fake-agent.test.support.js';

/** The fields of an input that name its base. */
const baseFields = ['basedOn', 'unchangedSince', 'editOf', 'specHash'];

/** A stored thing that two people edit. */
interface Subject {
  /** What an editor sends as the base. */
  base(): Promise<unknown>;
  /** The other person's change. */
  change(): Promise<unknown>;
  /** What must stay. Default: the base. */
  state?(): Promise<unknown>;
}

/** An edit, without its base. */
type Edit = readonly [subject: Subject, input: () => object | Promise<object>];

const controller = await start(t, fixture(t));
const [agent] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent];
const ca = await CertificateAuthority.create({ clusterName: 'company', now: Date.now() });
const { signal } = new AbortController();
let counter = 0;
const next = (): number => ++counter;

async function send(operation: string, input: object): Promise<unknown> {
  const output = await controller.parts.operations().call(operation, input, admin, signal);
  const { changed, revision } = output as ApplyResult;
  if (changed) await ended(controller, revision);
  return output;
}

const call = <N extends OperationName>(operation: N, input: OperationInput<N>) =>
  send(operation, input) as Promise<OperationOutput<N>>;

const specOf = (web: number, site = web): string => `cluster: shoal
rollout: { watch: 0s }
services:
  web: { blueprint: web, count: 1, params: { body: page ${web} } }
  site: { blueprint: nginx, nodes: [b], params: { listenPort: ${8000 + site} } }
`;

const spec: Subject = {
  base: async () => (await call('revision.get', {})).number,
  change: () => call('spec.apply', { spec: specOf(next()), confirmed: true }),
};
const proposal: Subject = {
  base: async () => (await call('adoption.plan', { node: 'a' })).specHash,
  change: spec.change,
  state: spec.base,
};
const secret: Subject = {
  base: async () => (await call('secret.list', {})).secrets[0]?.version ?? 'none',
  change: () => call('secret.set', { name: 'key', value: `value ${next()}` }),
};
const certificate: Subject = {
  base: async () => (await call('certificate.list', {})).certificates[0]?.version ?? 'none',
  change: () => call('certificate.issue', { name: 'shop', hosts: [`shop-${next()}.example`] }),
};
const settings: Subject = {
  base: async () => (await call('setting.get', { name: 'alerts' })).version,
  change: () => call('setting.set', { name: 'alerts', settings: { repeat: `${next()}h` } }),
};
const rights: Subject = {
  async base() {
    const { role, scope } = (await call('user.list', {})).users.find(({ name }) => name === 'wim') ?? {};
    return { role, ...(scope && { scope }) };
  },
  change: () => call('user.set-role', { name: 'wim', role: 'viewer', scope: { services: ['web'] } }),
};
const address: Subject = {
  base: async () => controller.parts.nodes.view('a').chosenAddress ?? 'auto',
  async change() {
    agent.sendReport({ host: { naming: { chosenAddress: '127.20.0.2' } } });
    await until('the new address', async () => (await address.base()) !== 'auto');
  },
};

async function upload(): Promise<string> {
  const text = `release ${next()}`;
  const file = { service: 'site', sha256: sha256(text), bytes: text.length };
  await call('upload.write', { ...file, data: btoa(text) });
  await call('upload.add', { ...file, name: 'site' });
  // Only the name has to be that of an archive.
  return controller.parts.uploads.record({ ...file, name: 'site.tgz' }, admin);
}

async function newBlueprint(): Promise<object> {
  const text = blueprint.replace('1.0.0', `1.${next()}.0`).replace('web.conf', `web-${next()}.conf`);
  await call('blueprint.add', { files: { 'blueprint.yaml': text } });
  return { services: ['web'] };
}

async function certificateFiles(): Promise<object> {
  const { certificatePem, keyPem } = await ca.issueServer({ hosts: ['shop.example'], days: 1 });
  return {
    name: 'shop',
    files: [{ name: 'all.pem', content: btoa(certificatePem + keyPem + ca.certificatePem) }],
  };
}

const edits: Readonly<Partial<Record<OperationName, Edit>>> = {
  'spec.apply': [spec, () => ({ spec: specOf(next()), confirmed: true })],
  'spec.restore': [spec, () => ({ revision: 1, services: ['web'] })],
  'service.scale': [spec, () => ({ name: 'web', count: 2 })],
  'release.deploy': [spec, async () => ({ service: 'site', upload: await upload() })],
  'release.restore': [spec, () => ({ service: 'web', revision: 1 })],
  'release.update': [spec, newBlueprint],
  'adoption.apply': [proposal, () => ({ node: 'a' })],
  'secret.set': [secret, () => ({ name: 'key', value: 'another value' })],
  'secret.remove': [secret, () => ({ name: 'key' })],
  'certificate.add': [certificate, certificateFiles],
  'certificate.issue': [certificate, () => ({ name: 'shop', hosts: ['shop.example'] })],
  'certificate.renew': [certificate, () => ({ name: 'shop' })],
  'certificate.remove': [certificate, () => ({ name: 'shop' })],
  'certificate.order': [
    certificate,
    () => ({ name: 'shop', hosts: ['shop.example'], directory: `https://${controller.addresses.http}/` }),
  ],
  'setting.set': [settings, () => ({ name: 'alerts', settings: {} })],
  'user.set-role': [rights, () => ({ name: 'wim', role: 'operator', replaceScope: true })],
  'node.readdress': [address, () => ({ name: 'a', address: 'none' })],
};

/** With the current base, these only get past its check: the test has no CA, and its agents have no addresses. */
const unfinished = ['certificate.order', 'node.readdress'];

const files = { '/etc/nginx/nginx.conf': 'events {}\n' };
agent.programs = [
  { program: 'nginx', unit: 'nginx.service', problem: '', files, secrets: {}, monitoring: {}, warnings: [] },
];
await spec.change();
await call('user.add', { name: 'wim', role: 'viewer' });

const writing = (await call('operations.list', {})).operations
  .filter(({ changes }) => changes)
  .map(({ name, input }) => {
    const { properties = {} } = input as { properties?: object };
    return { name: name as OperationName, fields: baseFields.filter((field) => field in properties) };
  });

t.test('each operation that changes something takes a base, or is listed with a reason', async (t) => {
  const namesOf = (hasBase: boolean) =>
    writing.filter(({ fields }) => fields.length > 0 === hasBase).map(({ name }) => name);
  const listed = Object.values(withoutBase).flatMap((names) => names.trim().split(/\s+/));
  t.same(namesOf(false).sort(), listed.sort(), 'give it `basedOn`, or add it to `withoutBase`');
  t.same(namesOf(true).sort(), Object.keys(edits).sort(), 'add it to `edits`');
});

for (const { name, fields } of writing) {
  const [subject, inputOf] = edits[name] ?? [];
  if (subject === undefined || inputOf === undefined) continue;
  const { base, change, state = base } = subject;
  for (const field of fields) {
    t.test(`${name} refuses an outdated ${field}, and accepts the current one`, async (t) => {
      const old = await base();
      await change();
      const input = await inputOf();
      const errorWith = (sent: unknown) =>
        send(name, { ...input, [field]: sent }).then(() => undefined, ShoalError.from);
      const before = await state();
      const refusal = await errorWith(old);
      t.ok(refusal?.code === 'conflict' && isOutdated(refusal), refusal?.message ?? 'it is refused');
      t.same(await state(), before, 'nothing is overwritten');
      const error = await errorWith(await base());
      if (unfinished.includes(name)) t.notOk(error && isOutdated(error));
      else t.notSame(await state(), before, error?.message ?? 'the same edit is stored');
    });
  }
}

t.test(
  "unchangedSince allows another service's change, and names the revision that is in the way",
  async (t) => {
    const { revision: unchangedSince } = await call('spec.apply', { spec: specOf(0, 1), confirmed: true });
    await call('spec.apply', { spec: specOf(0, 2) });
    const { revision } = await call('service.scale', { name: 'web', count: 2, unchangedSince });
    await call('spec.apply', { spec: specOf(0, 3).replace('count: 1', 'count: 2') });
    await t.rejects(call('service.scale', { name: 'web', count: 0, unchangedSince }), {
      message: `Revision ${revision} has changed web meanwhile`,
    });
  },
);
