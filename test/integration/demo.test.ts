import { readdirSync, readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BlueprintList, TokenView } from '@shoal/common';
import { test } from 'tap';
import { checkedApi } from '../checked-api.js';
import { ended, shoal, startAgent, startDemo, temporaryDirectory } from '../demo.js';

const network = '127.60.0';
const nodes = [1, 2, 3].map((n) => `http://${network}.${n}:8080/`);

/** Command lines of processes that mention `text`. */
function processesWith(text: string): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        return [readFileSync(`/proc/${name}/cmdline`, 'utf8').replaceAll('\0', ' ')];
      } catch {
        return [];
      }
    })
    .filter((line) => line.includes(text));
}

async function bodies(): Promise<string[]> {
  return Promise.all(nodes.map(async (url) => (await fetch(url)).text()));
}

test('a demo with the service on this machine: start, stop and start again', async (t) => {
  const cwd = await temporaryDirectory(t);
  const { demo, welcome } = await startDemo(t, cwd, network);
  const spec = join(cwd, '.shoal-demo/cluster.yaml');

  await t.test('it serves, and prints its addresses and the next steps', async (t) => {
    t.same(await bodies(), ['Hello from Shoal.\n', 'Hello from Shoal.\n', 'Hello from Shoal.\n']);
    t.match(welcome, /Serving after \d+\.\d s/);
    const columns = welcome
      .split('\n')
      .filter((line) => /^ {2}\S*( shoal|shoal) /.test(line))
      .map((line) => line.lastIndexOf('   ') + 3);
    t.equal(columns.length, 5);
    t.equal(new Set(columns).size, 1, 'the descriptions of commands are aligned');
    t.match(welcome, /First run: {2}http:\/\/127\.60\.0\.1:9897\/first-run\?token=/);
  });

  await t.test('the gossip sees four members alive, from the controller and from an agent', async (t) => {
    for (const args of [[], ['--node', 'node-2'], ['--local', join(cwd, '.shoal-demo/node-1/agent.sock')]]) {
      const expected = 'controller alive, node-1 alive, node-2 alive, node-3 alive';
      let seen = '';
      // The services answer before all members know each other.
      for (let i = 0; i < 50 && seen !== expected; i++) {
        const { stdout } = await shoal(cwd, 'members', '--json', ...args);
        const members = JSON.parse(stdout) as { name: string; state: string }[];
        const words = members.map((m) => `${m.name} ${m.state}`);
        seen = words.sort().join(', ');
      }
      t.equal(seen, expected, `members ${args.join(' ')}`);
    }
  });

  await t.test('an applied change is served by all nodes, and the diff shows it', async (t) => {
    const text = await readFile(spec, 'utf8');
    await writeFile(
      spec,
      `${text.replace('Hello from Shoal.', 'Changed.')}rollout: { gate: { observe: 0s } }\n`,
    );
    const plan = await shoal(cwd, 'plan', spec, '--on-nodes');
    t.equal(plan.code, 0, plan.stderr);
    t.match(plan.stdout, 'services.web.params.body');
    t.match(plan.stdout, /3 of 3 would change/);
    t.same((await bodies())[0], 'Hello from Shoal.\n', 'a plan changes nothing');
    const apply = await shoal(cwd, 'apply', spec, '--reason', 'greet otherwise');
    t.equal(apply.code, 0, apply.stderr);
    t.same(await bodies(), ['Changed.\n', 'Changed.\n', 'Changed.\n']);
    const diff = await shoal(cwd, 'revision', 'diff');
    t.match(diff.stdout, /~ services\.web\.params\.body: "Hello from Shoal\.\\n" -> "Changed\.\\n"/);
    const again = await shoal(cwd, 'apply', spec);
    t.match(again.stdout, 'No changes', 'the same spec again commits nothing');
  });

  await t.test('a spec that the service refuses stops at the first node without changes', async (t) => {
    const good = await readFile(spec, 'utf8');
    const bad = good.includes('blueprint: nginx')
      ? good.replace('    params:\n', '    params:\n      extraConfig: "no_such_directive on;"\n')
      : good.replace(/body: .*/, 'body: "x"\n      upstreams: ["127.0.0.1:99999"]');
    await writeFile(join(cwd, 'bad.yaml'), bad);
    const apply = await shoal(cwd, 'apply', 'bad.yaml');
    t.equal(apply.code, 7, `${apply.stdout}${apply.stderr}`);
    t.match(apply.stderr, /failed on node-1, service web, step/);
    if (good.includes('blueprint: nginx')) t.match(apply.stderr, /unknown directive "no_such_directive"/);
    t.same(await bodies(), ['Changed.\n', 'Changed.\n', 'Changed.\n']);
    const { stdout } = await shoal(cwd, 'node', 'ls', '--json');
    const views = JSON.parse(stdout) as {
      name: string;
      failed: object | null;
      running: { revision: number };
    }[];
    t.same(
      views.map((n) => [n.name, n.failed !== null, n.running.revision]),
      [
        ['node-1', true, 2],
        ['node-2', false, 2],
        ['node-3', false, 2],
      ],
    );
    const fixed = await shoal(cwd, 'apply', spec);
    t.equal(fixed.code, 0, fixed.stderr);
    let restored = { status: '', failed: {} as object | null };
    for (let i = 0; i < 20 && restored.failed !== null; i++) {
      restored = JSON.parse((await shoal(cwd, 'node', 'show', 'node-1', '--json')).stdout);
    }
    t.match(restored, { status: 'ok', failed: null }, 'applying the running spec again clears the failure');
  });

  await t.test('invalid specs are refused with their position, and nothing is committed', async (t) => {
    const before = JSON.parse((await shoal(cwd, 'status', '--json')).stdout) as { revision: object };
    const cases: readonly (readonly [string, RegExp])[] = [
      [
        'cluster: demo\nservices:\n  web:\n    blueprnt: nginx\n    nodes: all\n',
        /wrong\.yaml:4:5: .*blueprnt.*blueprint/,
      ],
      ['cluster: demo\nservices: [\n', /wrong\.yaml:\d+:\d+: /],
      [
        'cluster: demo\nservices:\n  web:\n    blueprint: nginks\n    nodes: all\n',
        /wrong\.yaml:4:16: .*nginks.*nginx/,
      ],
      [
        'cluster: demo\nservices:\n  web:\n    blueprint: nginx\n    nodes: [node-1, node-1]\n',
        /wrong\.yaml:5:\d+: .*node-1/,
      ],
      [
        'cluster: demo\nservices:\n  web:\n    blueprint: nginx\n    nodes: [nod-1]\n',
        /wrong\.yaml:5:\d+: .*nod-1.*node-1/,
      ],
      [
        'cluster: demo\nservices:\n  web:\n    blueprint: nginx\n    nodes: all\n    params: { port: "x" }\n',
        /wrong\.yaml:6:\d+: .*port/,
      ],
      ['cluster: other\nservices: {}\n', /wrong\.yaml:1:10: .*"demo", but the spec is for "other"/],
    ];
    for (const [text, expected] of cases) {
      await writeFile(join(cwd, 'wrong.yaml'), text);
      const apply = await shoal(cwd, 'apply', 'wrong.yaml');
      t.equal(apply.code, 2, apply.stderr);
      t.match(apply.stderr, expected);
    }
    const after = JSON.parse((await shoal(cwd, 'status', '--json')).stdout) as { revision: object };
    t.same(after.revision, before.revision);
  });

  await t.test('logs and metrics of the services arrive', async (t) => {
    await bodies();
    let lines = '';
    for (let i = 0; i < 50 && !lines.includes('node-3'); i++)
      lines = (await shoal(cwd, 'logs', '--source', 'access')).stdout;
    for (const name of ['node-1', 'node-2', 'node-3']) t.match(lines, name);
    const logs = async (...args: string[]) => (await shoal(cwd, 'logs', 'status=2*', ...args)).stdout;
    const [around, histogram, fields, all] = await Promise.all([
      logs('-n', '1', '-C', '1'),
      logs('--histogram'),
      logs('--fields', '--source', 'Access log'),
      logs('--all', '--json'),
    ]);
    t.match(around, /^> .* 200 GET/m);
    t.match(histogram, /█/);
    t.match((await shoal(cwd, 'logs', '--usage')).stdout, /^web +access .*B +\d+ .*retention\.logs/ms);
    t.match(fields, /^status +\d+ +\S+ +200$/m);
    t.match(JSON.parse(all.split('\n')[0] ?? ''), { fields: { status: '200' } });
    let sampled: { node: string }[] = [];
    for (let i = 0; i < 50 && sampled.length < 3; i++) {
      sampled = JSON.parse((await shoal(cwd, 'stats', '--json')).stdout) as { node: string }[];
    }
    t.equal(sampled.length, 3);
  });

  await t.test('every response of the API fits its published schema', async (t) => {
    const [firstRun = ''] = /http:\S+first-run\S+/.exec(welcome) ?? [];
    const api = await checkedApi(t, firstRun);
    const base = '/api/v1';
    const { body } = await api.request('GET', `${base}/blueprints`);
    const [blueprint] = (body as BlueprintList).blueprints;
    const lists =
      'status operations whoami account/cli-login tokens nodes members license gossip-keys drifts audit secrets bans images';
    const changes = 'revisions revision revision/diff rollout rollouts timeline';
    const measured =
      'logs logs/histogram logs/usage stats stats/latest traffic topology services services/web';
    for (const path of ['users', 'sessions', 'account', 'additions', 'uploads'])
      await api.request('GET', `${base}/${path}`);
    const operated =
      'controller controllers network firewall recovery maintenance under-attack upgrade nodes/node-1/removal nodes/node-1/balancers';
    for (const path of `${lists} ${changes} ${measured} ${operated}`.split(' '))
      await api.request('GET', `${base}/${path}`);
    await api.request('GET', `${base}/nodes/node-1`);
    await api.request('GET', `${base}/routes?service=web&traffic=true`);
    await api.request('GET', `${base}/members?node=node-2`);
    await api.request('POST', `${base}/api-tokens`, { name: 'ci', role: 'viewer' });
    await api.request('GET', `${base}/api-tokens`);
    await api.request('GET', `${base}/account/factors`);
    await api.request('GET', `${base}/blueprints/${blueprint?.name}`);
    t.equal((await api.watch(`${base}/events`, 3)).length, 3);
    for (const path of ['rollout/watch', 'logs/watch', 'gossip-keys/watch', 'timeline/watch'])
      await api.watch(`${base}/${path}`, 1);
    for (const path of ['status', 'verify']) await api.request('GET', `${base}/audit/${path}`);
    await api.watch(`${base}/audit/watch?after=0`, 1);
    await api.request('GET', `${base}/packages`);
    t.equal((await api.request('GET', `${base}/services/web/releases`)).status, 200);
    await api.watch(`${base}/backups/download`, 1);
    await api.request('POST', `${base}/certificates/inner/issue`, { hosts: ['api.internal'] });
    for (const path of ['certificates', 'certificates/inner', 'certificate-authority', 'signing-keys'])
      t.equal((await api.request('GET', `${base}/${path}`)).status, 200, path);
    for (const path of ['tasks', 'services/web/task-runs', 'settings/alerts', 'git', 'secret-recipient'])
      t.equal((await api.request('GET', `${base}/${path}`)).status, 200, path);
    for (const path of ['blueprint-updates', 'safer-defaults', 'nodes/node-3/drain', 'backups'])
      t.equal((await api.request('GET', `${base}/${path}`)).status, 200, path);
    // The demo has no Git source, and no staged packages.
    const refused = {
      'additions/1': 404,
      'additions/1/output?name=web': 404,
      'git/patch': 404,
      'certificates/inner/order/watch': 404,
      'signing-keys/inner': 404,
      'services/web/report?report=none': 404,
      'services/web/task-runs/1': 404,
      'upgrade/plan': 404,
      'packages/agent?format=deb&architecture=s390x': 404,
      [`packages/download?sha256=${'0'.repeat(64)}`]: 404,
    };
    t.same(
      api
        .missing()
        .filter((route) => route.startsWith('GET '))
        .sort(),
      Object.keys(refused)
        .map(
          (path) =>
            `GET ${base}/${path
              .split('?')[0]
              ?.replace('/1', '/{id}')
              .replace('/web/task', '/{service}/task')
              .replace(/\/(inner|web)/, '/{name}')}`,
        )
        .sort(),
      'all other GET routes were tested',
    );

    const text = await readFile(spec, 'utf8');
    const succeeds = async (path: string, input: object = {}): Promise<unknown> => {
      const response = await api.request('POST', `${base}/${path}`, input);
      t.equal(response.status, 200, path);
      return response.body;
    };
    await succeeds('spec/plan', { spec: text, onNodes: true });
    await succeeds('spec/apply', { spec: text });
    const { id } = (await succeeds('tokens', { ttl: '1m' })) as TokenView;
    await succeeds(`tokens/${id}/revoke`);
    await succeeds('nodes/node-3/drain', { service: 'web' });
    await api.request('GET', `${base}/status`);
    await succeeds('nodes/node-3/undrain');
    await succeeds('nodes/node-3/repair');
    await succeeds('secrets/key', { value: 'hunter2hunter2' });
    await api.request('GET', `${base}/secrets`);
    await succeeds('secrets/key/remove');

    const fails = async (method: 'GET' | 'POST', path: string, status: number): Promise<void> => {
      t.equal((await api.request(method, `${base}/${path}`)).status, status, path);
    };
    for (const [path, status] of Object.entries(refused)) await fails('GET', path, status);
    await fails('GET', 'nodes/node-9', 404);
    await fails('GET', `nodes/${'n'.repeat(300)}`, 400);
    await fails('GET', 'logs?limit=many', 400);
    await fails('POST', 'spec/apply', 400);
    await fails('POST', 'rollout/promote', 412);
    await fails('POST', 'license', 400);
  });

  await t.test('a second controller with the same data directory is refused', async (t) => {
    const second = await shoal(cwd, 'controller', 'run', '--config', '.shoal-demo/controller.yaml');
    t.not(second.code, 0);
    t.match(second.stderr + second.stdout, /data directory|already/);
  });

  await t.test('Ctrl-C leaves no process, and the next start continues with the same state', async (t) => {
    const gone = ended(demo);
    demo.kill('SIGINT');
    t.equal(await gone, 0);
    t.same(processesWith(cwd), []);
    await t.rejects(fetch(nodes[0] ?? ''), 'nothing serves any more');
    const again = await startDemo(t, cwd, network);
    t.same(await bodies(), ['Changed.\n', 'Changed.\n', 'Changed.\n']);
    const revisions = JSON.parse((await shoal(cwd, 'revision', 'ls', '--json')).stdout) as {
      reason: string;
    }[];
    t.ok(revisions.some((r) => r.reason === 'greet otherwise'));
    let printed = '';
    const says = (words: string): Promise<void> =>
      new Promise((resolve) => {
        const look = (): void => {
          if (printed.includes(words)) resolve();
        };
        again.demo.stderr?.on('data', (text: Buffer) => {
          printed += text;
          look();
        });
        look();
      });
    const killed = says('node-2 was killed by SIGKILL. To start it again: ');
    const holder = async (): Promise<number> =>
      JSON.parse(await readFile(join(cwd, '.shoal-demo/node-2/lock'), 'utf8')).pid;
    process.kill(await holder(), 'SIGKILL');
    await killed;
    const own = startAgent(cwd, join(cwd, '.shoal-demo/node-2.yaml'));
    t.teardown(() => own.child.kill('SIGKILL'));
    await own.started;
    const alone = says('controller exited with code 0. To start it again: ');
    t.match(await shoal(cwd, 'demo', 'stop', 'controler'), {
      code: 2,
      stderr: /Unknown process "controler"; did you mean "controller"\?/,
    });
    t.match(await shoal(cwd, 'demo', 'stop', 'controller'), {
      code: 0,
      stdout: /^stopped controller \(process \d+\)\n$/,
      stderr: /^To start it again: (npx )?shoal controller run --config .*\n$/,
    });
    await alone;
    t.same(await bodies(), ['Changed.\n', 'Changed.\n', 'Changed.\n']);
    const stopped = ended(again.demo);
    again.demo.kill('SIGINT');
    t.equal(await stopped, 0);
    t.match(printed, `Still running, because you started them yourself: node-2 (process ${own.child.pid})\n`);
    const left = ended(own.child);
    own.child.kill('SIGTERM');
    t.equal(await left, 0);
    t.same(processesWith(cwd), []);
  });
});

test('a killed demo leaves no process, and starts again with the applied spec', async (t) => {
  const cwd = await temporaryDirectory(t);
  const { demo } = await startDemo(t, cwd, network);
  const own = join(cwd, 'own.yaml');
  await writeFile(
    own,
    'cluster: demo\nservices:\n  site: { blueprint: gateway, nodes: [node-1], params: { port: 8085 } }\n',
  );
  t.match(await shoal(cwd, 'apply', own, '--reason', 'another service', '--yes'), { code: 0 });
  demo.kill('SIGKILL');
  const deadline = Date.now() + 60_000;
  while (processesWith(cwd).length > 0 && Date.now() < deadline) await new Promise((r) => setImmediate(r));
  t.same(processesWith(cwd), []);
  const { welcome } = await startDemo(t, cwd, network);
  t.match(welcome, /^Running after [\d.]+ s\.$/m);
  t.equal((await fetch(`http://${network}.1:8085/`)).status, 200);
});
