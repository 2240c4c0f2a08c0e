import { cp, mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { installed, needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { prepareDemo, shoal, startDemo, temporaryDirectory } from '../demo.js';
import { procedure } from '../lab/cluster/procedure.js';
import { run } from '../lab/machine/command.js';

// The examples of docs/reference/api-clients.md, against the bundled program with its agents. Clients only get an API token.

const root = join(import.meta.dirname, '../../..');
const skip = needs('grpc-tools');
const spec = (body: string) =>
  `cluster: demo\nrollout: { strategy: all-at-once }\nservices:\n  web: { blueprint: gateway, nodes: all, params: { body: ${body} } }\n`;

/** What grpcurl prints: JSON documents, one after another. */
const documents = (text: string) => text.split(/^(?=\{)/m).map((one) => JSON.parse(one));

t.test(
  'programs use gRPC as docs/reference/api-clients.md describes',
  { skip, timeout: 900_000 },
  async (t) => {
    const network = await ownNetwork('127.94');
    const [demo, cwd] = [await temporaryDirectory(t), await temporaryDirectory(t)];
    await prepareDemo(demo, { network, blueprints: join(root, 'examples/blueprints'), spec: spec('first') });
    await startDemo(t, demo, network);
    const token = (await shoal(demo, 'api-token', 'create', 'deploy', '--role', 'operator')).stdout.trim();
    const server = `${network}.1:9898`;

    const [proto, bin] = [join(demo, 'proto'), join(demo, 'bin')];
    const { copyPublicProto } = await import(join(root, 'scripts/package/proto.mjs'));
    copyPublicProto(proto);
    await mkdir(bin);
    const path = [bin, dirname(installed<{ buf: string }>('grpc-tools').buf), process.env['PATH']];
    const shell = async (script: string, { check = true } = {}) => {
      const start = `cd '${cwd}'; shoal() { '${process.execPath}' '${programFile()}' "$@"; }`;
      const env = { ...process.env, PATH: path.join(':'), SHOAL_TOKEN: token, SHOAL_SERVER: server };
      // With a socket as its input, bash may read ~/.bashrc, which can put another Python first.
      const { stdout, stderr } = await run(['bash', '--norc', '-c', `${start}\n${script}`], {
        env,
        check,
        timeoutMs: 600_000,
      });
      return check ? stdout : stderr;
    };
    const served = async () => (await fetch(`http://${network}.1:8080/from-test`)).text();
    const places = { '/usr/share/shoal/proto': proto };

    await shell(
      procedure(
        'Start with gRPC',
        { 'controller.example.com:9898': server },
        'reference/api-clients.md',
      )('ca.pem'),
    );
    await served();
    await until(
      'the request in the logs',
      async () => (await shoal(demo, 'logs')).stdout.includes('/from-test'),
      {
        intervalMs: 1000,
        timeoutMs: 60_000,
      },
    );
    const example = procedure('grpcurl', {}, 'reference/api-clients.md')('call list');
    const call = (words: string, input = {}, options = {}) =>
      shell(
        `${example.slice(0, example.indexOf('call list'))}call ${words} <<< '${JSON.stringify(input)}'`,
        options,
      );
    const anonymous = 'grpcurl -cacert ca.pem -servername controller.shoal';
    const saveDescriptors = (file: string, symbol = '') =>
      shell(
        `${anonymous} -expand-headers -H 'authorization: Bearer \${SHOAL_TOKEN}' -protoset-out ${file} ${server} describe ${symbol}`,
      );

    await t.test(
      'grpcurl lists the services, applies a spec and follows the rollout',
      { skip: needs('jq') },
      async (t) => {
        await writeFile(join(cwd, 'cluster.yaml'), spec('grpcurl'));
        const output = await shell(example);
        for (const name of ['Nodes', 'Specs', 'Rollouts', 'Logs']) t.match(output, `shoal.api.v1.${name}\n`);
        const events = documents(output.slice(output.indexOf('{')));
        t.ok(events.some(({ type, event }) => type === 'TYPE_STEP' && event.node === 'node-1'));
        t.match(events.at(-1).rollout, { revision: '2', status: 'STATUS_SUCCEEDED', endedAt: /^\d{4}-.*Z$/ });
        t.equal(await served(), 'grpcurl');
      },
    );

    await t.test('grpcurl shows comments, and the details of errors', async (t) => {
      t.match(
        await call('describe shoal.api.v1.Specs'),
        /restores the spec.*service Specs.*Commit a spec.*rpc Apply/s,
      );
      const error = await call('shoal.api.v1.Logs/Search', { limit: 0 }, { check: false });
      t.match(
        error,
        /InvalidArgument.*google\.rpc\.ErrorInfo.*"reason".*google\.rpc\.BadRequest.*"field": "limit"/s,
      );
      t.match(
        await call('shoal.api.v1.Nodes/Get', { name: 'web9' }, { check: false }),
        /NotFound.*NODE_UNKNOWN/s,
      );
    });

    await t.test('health needs no token, and reflection does', async (t) => {
      t.match(await shell(`${anonymous} ${server} list`, { check: false }), 'Unauthenticated');
      await saveDescriptors('health.binpb', 'grpc.health.v1.Health');
      const answer = await shell(`${anonymous} -protoset health.binpb ${server} grpc.health.v1.Health/Check`);
      t.same(JSON.parse(answer), { status: 'SERVING' });
    });

    await t.test('reflection describes what the files do', async (t) => {
      await saveDescriptors('served.binpb');
      const files = async (input: string) => {
        const image = await shell(
          `buf build ${input} --as-file-descriptor-set --exclude-source-info -o -#format=json`,
        );
        const all: { name: string }[] = JSON.parse(image).file;
        return Object.fromEntries(
          all.filter(({ name }) => name.startsWith('shoal/api/')).map((one) => [one.name, one]),
        );
      };
      const expected = await files(proto);
      t.ok(Object.keys(expected).length > 10);
      t.strictSame(await files('served.binpb'), expected);
    });

    /** A client has printed its plan, the end of its rollout, and a log line. */
    const report = (body: string) =>
      new RegExp(
        `^\\+.*body: ${body}.*^\\d STATUS_SUCCEEDED\n.*^\\d{4}-[^\n]* node-1 [^\n]*/from-test`,
        'ms',
      );

    await t.test(
      'a Python client plans, applies, watches and searches logs',
      { skip: needs('python-clients') },
      async (t) => {
        path.unshift(dirname(installed<{ python: string }>('python-clients').python));
        const block = procedure('Python', places, 'reference/api-clients.md');
        await writeFile(join(cwd, 'cluster.yaml'), spec('python'));
        await writeFile(join(cwd, 'deploy.py'), block('import grpc'));
        t.match(await shell(`${block('grpc_tools')}python deploy.py`), report('python'));
        t.equal(await served(), 'python');
      },
    );

    await t.test('a Go client does too', { skip: needs('go-clients') }, async (t) => {
      for (const [name, file] of Object.entries(installed<Record<string, string>>('go-clients')))
        await symlink(file, join(bin, name));
      const block = procedure('Go', places, 'reference/api-clients.md');
      for (const file of ['go.mod', 'go.sum'])
        await cp(join(root, 'test/interop/go-clients', file), join(cwd, file));
      await writeFile(join(cwd, 'cluster.yaml'), spec('go'));
      await cp(join(root, 'examples/go-client'), cwd, { recursive: true });
      // The generators were compiled like this, so Go's cache has much of the client.
      const settings =
        'export GOTOOLCHAIN=local GOFLAGS=-trimpath CGO_ENABLED=0; go mod edit -module example.com/deploy';
      t.match(await shell(`${settings}\n${block('buf generate')}`), report('go'));
      t.equal(await served(), 'go');
    });
  },
);
