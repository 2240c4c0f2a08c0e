import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  builtinBlueprintsDir,
  type ContainerDefinition,
  failedChecks,
  loadBlueprints,
  type ManifestService,
  type Params,
} from '@shoal/common';
import t from 'tap';
import type { SupervisorKind } from '../../host/config.js';
import { fixedLimits } from '../../host/host-facts.js';
import { freeGrant } from '../../trust/lease/lease-machine.js';
import { withValues } from '../../trust/secrets/with-values.js';
import { forgetIfDrifted } from '../attempt/forget-if-drifted.js';
import { suppliedWith } from '../certificates/supplied.js';
import type { RenderedFile, RenderedService } from '../model/rendered.js';
import { setApplied } from '../model/state.js';
import { StateFile } from '../model/state-file.js';
import { renderService } from '../render/render-service.js';
import { notifyingFiles, wantedOf } from '../steps/service-action.js';
import { templateContext } from '../template/context.js';
import { oneService } from '../testing/one-service.test.support.js';

interface Options {
  /** In place of the blueprint's own. */
  readonly container?: Omit<ContainerDefinition, 'image'>;
  readonly service?: Partial<ManifestService>;
  readonly supervisor?: SupervisorKind;
  readonly facts?: Record<string, string>;
}

const certificate = {
  name: 'web',
  version: '1',
  id: '1',
  hosts: [],
  chain: 'CHAIN',
  key: 'KEY',
  notAfter: 0,
};
/** The parameter `secrets.word` is a secret with the value `sesame`. */
const withSecret = { secrets: [{ path: ['secrets', 'word'], name: 'word', version: '1' }] };

/** Renders the blueprint `container`. */
function render(params: Params, options: Options = {}): Promise<RenderedService> {
  const { container, supervisor = 'systemd', facts = {} } = options;
  const [compiled] = oneService('web', 'container', 1, { image: 'app:1', ...params }).services;
  const process = container && { process: { container: { image: 'app:1', ...container } } };
  const service = withValues(
    { ...compiled, ...process, ...options.service } as ManifestService,
    () => 'sesame',
  );
  const choice = { certificates: service.certificates ? [certificate] : [], ca: '', challenges: undefined };
  const supplied = suppliedWith(service, choice, '/etc/ssl/shoal');
  const context = templateContext(
    supplied.service,
    { node: { name: 'one', site: 'here', address: '192.0.2.1' }, facts, members: [], lease: freeGrant },
    {
      supervisor,
      directory: '/data/web',
      pools: { last: () => undefined, took: () => {}, usesPort: () => {} },
      sizeOf: () => 1,
      proxiesOn: () => [],
    },
  );
  return renderService(service, context, supplied);
}

function unitOf({ steps }: RenderedService): string {
  const step = steps.find(({ id }) => id === 'container.unit');
  return step?.type === 'file' ? step.content : '';
}

t.test('the image comes before everything that restarts the container', async (t) => {
  const { steps, process, health } = await render({ secrets: { word: 'x' } });
  t.strictSame(
    steps.map(({ id }) => id),
    [
      'podman',
      'container.image',
      'container.volumes',
      'container.unit',
      'container.secret.word',
      'container.enable',
      'run',
    ],
  );
  t.match(process, { unit: 'shoal-container-web.service', container: 'shoal-web' });
  t.equal(health, null);
});

t.test('only a host with cgroups v1 gets runc', async (t) => {
  const old = await render({}, { facts: { cgroups: 'v1' } });
  t.match(old.steps[0], { type: 'package', name: 'runc' });
  t.match(unitOf(old), '--runtime=runc');
  t.notMatch(JSON.stringify(await render({}, { facts: { cgroups: 'v2' } })), 'runc');
});

t.test('a bridge on Debian gets the programs that forward its ports', async (t) => {
  const packages = async (network: string, osFamily: string) =>
    (await render({ network }, { facts: { osFamily } })).steps.flatMap((step) =>
      step.type === 'package' ? step.name : [],
    );
  t.strictSame(await packages('bridge', 'debian'), ['podman', 'iptables', 'nftables']);
  t.strictSame(await packages('host', 'debian'), ['podman']);
  t.strictSame(await packages('bridge', 'redhat'), ['podman']);
});

t.test("podman's ulimits are only lowered where the host can't raise them", async (t) => {
  t.notMatch(unitOf(await render({})), /ulimit|LimitNOFILE/);
  const limits = 'Max processes   100   unlimited   processes\nMax open files   1024   4096   files\n';
  t.strictSame(fixedLimits('CapBnd:\t000001ffffffffff\n', limits), {});
  const unit = unitOf(await render({}, { facts: fixedLimits('CapBnd:\t000001fffeffffff\n', limits) }));
  t.strictSame(unit.match(/--ulimit\S+|LimitNOFILE.*/g), ['LimitNOFILE=4096', '--ulimit=nofile=4096:4096']);
});

t.test('the order of keys restarts nothing', async (t) => {
  const one = await render({ environment: { A: '1', B: 'true' }, files: { '/a': '', '/b': '' } });
  const other = await render({ environment: { B: 'true', A: '1' }, files: { '/b': '', '/a': '' } });
  t.equal(one.digest, other.digest);
});

t.test("a blueprint's lists can have templates, and published ports are checked", async (t) => {
  const container = {
    network: 'bridge',
    command: ['', '{{ params.port }}'],
    environment: { EMPTY: '' },
    ports: [{ port: '{{ params.port | plus: 1 }}', containerPort: 53, protocol: 'udp', address: '::1' }],
    memory: '{{ params.memory }}',
  };
  const rendered = await render({ port: 80 }, { container });
  t.match(unitOf(rendered), '"--publish=[::1]:81:53/udp"');
  t.match(unitOf(rendered), /--env=EMPTY= \\\n {2}localhost\S+ \\\n {2}"" \\\n {2}80\n/);
  t.notMatch(unitOf(rendered), '--memory');
  t.match(rendered.ports?.at(-1), { protocol: 'udp', port: 81, address: '::1' });
});

t.test('secrets and certificates become files that diffs hide', async (t) => {
  const secrets = { word: '', tls: { certificate: 'web' } };
  const rendered = await render({ secrets, environment: { SAME: 'sesame' } }, { service: withSecret });
  t.match(
    rendered.steps.filter(({ id }) => id.startsWith('container.secret.')),
    [
      { content: 'CHAIN\nKEY\n', mode: 0o600, notify: 'restart' },
      { content: 'sesame', mode: 0o600 },
    ],
  );
  t.notMatch(unitOf(rendered), '/etc/ssl', 'a renewal leaves the unit as it is');
});

t.test('a secret or a private key where others can see it is refused', async (t) => {
  const secrets = { word: '', tls: { certificate: 'web' } };
  const service = {
    ...withSecret,
    variables: { encoded: '{{ params.secrets.word | url_encode | upcase }}' },
  };
  const containers = {
    environment: { WORD: '{{ params.secrets.word }}' },
    command: ['--word={{ encoded }}'],
    healthCommand: ['{{ certificates[params.secrets.tls].key }}'],
  };
  for (const [key, value] of Object.entries(containers)) {
    await t.rejects(render({ secrets }, { container: { [key]: value }, service }), {
      message: new RegExp(`^container.${key} contains a secret .* Put it into "secrets"`),
    });
  }
});

t.test('what templates render to is checked', async (t) => {
  const mistakes: [Options['container'] & object, RegExp][] = [
    [{ command: 'a b' }, /container.command: the template must render to JSON/],
    [{ command: '["\\u0000"]' }, /container.command\[0\]: expected a text without NUL/],
    [{ environment: '{"A=B":""}' }, /the name of an environment variable/],
    [{ environment: { A: 'a\r\n' } }, /podman would change its line breaks/],
    [{ secrets: '{"../a":""}' }, /a name of letters/],
    [{ volumes: [{ path: '/a:rw', name: 'a' }] }, /volumes\[0\].path: expected an absolute path/],
    [{ volumes: [{ path: '/a', hostPath: '/srv/../proc' }] }, /hostPath: expected an absolute path/],
    [{ volumes: [{ path: '/a' }] }, /exactly one of "name", "hostPath" and "tmpfs"/],
    [{ files: { '/run/secrets/a': '' }, secrets: { a: '' } }, /\/run\/secrets\/a is mounted twice/],
    [{ ports: [{ port: 80 }] }, /needs "network: bridge"/],
    [{ stopTimeout: '25h' }, /at most 24h/],
  ];
  for (const [container, message] of mistakes) await t.rejects(render({}, { container }), { message });
  await t.rejects(render({ image: 'App' }), { message: /container.image: expected an image such as/ });
});

t.test('the process supervisor refuses a container', (t) =>
  t.rejects(render({}, { supervisor: 'process' }), { message: /^containers need systemd/ }),
);

t.test("the blueprint's checks find mistakes before any node does", async (t) => {
  const blueprint = (await loadBlueprints([builtinBlueprintsDir()])).get('container');
  const defaults = oneService('web', 'container', 1, { image: 'app' }).services[0]?.params;
  const mistakes: [Params, RegExp][] = [
    [{}, /^$/],
    [
      { environment: { A: { secret: 'a' }, B: '1' } },
      /^environment.A ps or podman inspect would show .*NAME$/,
    ],
    [{ command: ['a', { secret: 'a' }] }, /^command.1 ps or/],
    [{ reloadSignal: 'SIGHUP' }, /^reloadSignal needs "reloadCheck"/],
    [{ command: [{ certificate: 'a' }] }, /^command.0 this is a file on the host/],
    [{ volumes: [{ path: '/a' }] }, /^volumes.0 expected exactly one/],
    [{ volumes: [{ path: '/a', name: 'a' }], files: { '/a': 'a' } }, /is mounted twice/],
    [{ port: 8080, containerPort: 80 }, /^containerPort needs "network: bridge"/],
    [{ ports: [{ port: 53 }] }, /^$/],
    [{ ports: [{ port: 53, address: 'node' }] }, /an "address" needs "network: bridge"/],
    [{ healthPath: '/' }, /^healthPath needs "port"/],
    [{ registry: { username: 'a' } }, /"username" needs "password"/],
  ];
  for (const [params, expected] of mistakes) {
    const failed = blueprint && (await failedChecks(blueprint, { ...defaults, ...params }, []));
    t.match(failed?.map(({ path, message }) => `${path.join('.')} ${message}`).join('\n'), expected);
  }
});

t.test('the reload signal bypasses podman, which restarts no container of an earlier release', async (t) => {
  const service = await render({ network: 'bridge', reloadSignal: 'SIGHUP', reloadCheck: ['true'] });
  const direct = /^ExecReload=sh .*kill -s .* shoal-web HUP$/m;
  t.match(unitOf(service), direct);
  const withoutMac = unitOf(service).replace(/ +--mac-address=02:.*\n/, '');
  t.not(withoutMac, unitOf(service));
  const plain = 'ExecStart=podman \\\n  --events-backend=none \\\n  run \\\n';
  const earlier = withoutMac
    .replace(/^ExecStart=.*?^ {2}sh \\\n/ms, plain)
    .replace(direct, 'ExecReload=podman --events-backend=none kill --signal=SIGHUP shoal-web');
  const directory = t.testdir({ unit: earlier });
  const step = {
    ...service.steps.find(({ id }) => id === 'container.unit'),
    path: join(directory, 'unit'),
  } as RenderedFile;
  t.equal(step.essential, earlier.replace(/ +--hostname=.*\n/, ''));
  const files = notifyingFiles({ ...service, steps: [step] });
  const state = new StateFile(join(directory, 'state.json'));
  await state.update(setApplied('web', wantedOf(service.process, files, 'systemd')));
  await forgetIfDrifted(step, 'web', state);
  t.strictSame(state.current.applied['web']?.files, files);
  await writeFile(step.path, withoutMac);
  await forgetIfDrifted(step, 'web', state);
  t.strictSame(state.current.applied['web']?.files, files, 'neither does the fixed MAC address');
  await writeFile(step.path, 'edited');
  await forgetIfDrifted(step, 'web', state);
  t.strictSame(state.current.applied['web']?.files, {});
});

t.test(
  'a lasting host name and lasting image volumes restart no container of an earlier release',
  async (t) => {
    const params = { network: 'bridge', volumes: [{ name: 'data', path: '/db' }] };
    const digestOf = (service: RenderedService) => Object.values(notifyingFiles(service))[0]?.digest;
    // Of the unit that ef3ba15e writes.
    const released = 'def013de08773a12b42e20d0ced5f60b82c852c11aef5bf5d2c0b12ea2f17eaa';
    const usual = await render(params);
    t.match(unitOf(usual), /--image-volume=ignore.*--hostname=shoal-web /s);
    t.equal(digestOf(usual), released);
    const named = await render({ ...params, hostname: 'mq1' });
    t.match(unitOf(named), '--hostname=mq1 ');
    t.not(digestOf(named), released);
  },
);

t.test('a health command gets more time than healthTimeout, and the check of a port does not', async (t) => {
  const check = { healthCommand: ['true'], healthTimeout: '3s' };
  t.match((await render(check)).health, { intervalMs: 5000, timeoutMs: 10_000 });
  const params = { ...check, package: 'dash', command: ['dash'], port: 8080 };
  const [service = {}] = oneService('web', 'app', 1, params).services;
  t.match((await render({}, { service })).health, { url: /^tcp:/, intervalMs: 5000, timeoutMs: 3000 });
});
