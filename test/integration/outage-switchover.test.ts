import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StatusView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { prepareDemo, shoal, startDemo, temporaryDirectory } from '../demo.js';

const network = '127.187.0';

/** A web server that answers paths other than / with 503 unless the file exists. */
const blueprint = (name: string, port: number, file: string, more: string): string => `name: ${name}
version: 1.0.0
description: For a test
parameters:
  db: { type: string, default: none, description: An address }
  release: { type: string, default: none, description: A text }
steps: [{ id: run, type: service }]
process:
  command:
    - "{{ nodeBinary }}"
    - -e
    - |
      http.createServer(({ url }, response) => {
        const status = url === '/' || fs.existsSync('${file}') ? 200 : 503;
        if (url === '/work') console.log(JSON.stringify({ status, duration: 0.001 }));
        response.writeHead(status).end('{{ params.release }}');
      }).listen(${port}, '{{ node.address }}')
health:
  url: "http://{{ node.address }}:${port}/"
  healthyFor: 200ms
${more}
`;

t.setTimeout(600_000);
t.test(
  'a failover just after a release is named, and the release is judged afterwards',
  { timeout: 600_000 },
  async (t) => {
    const cwd = await temporaryDirectory(t);
    const blueprints = join(cwd, 'blueprints');
    const logs =
      'logs: [{ source: access, stdout: true, parser: json, traffic: { status: status, seconds: duration } }]';
    for (const [name, port, file, more] of [
      ['database', 5432, '{{ node.address }}', '  primary: "http://{{ node.address }}:5432/primary"'],
      ['client', 8080, '{{ params.db }}.works', logs],
    ] as const) {
      await mkdir(join(blueprints, name), { recursive: true });
      await writeFile(join(blueprints, name, 'blueprint.yaml'), blueprint(name, port, join(cwd, file), more));
    }
    const [former, next] = [join(cwd, `${network}.2`), join(cwd, `${network}.3`)];
    for (const file of [former, `${former}.works`]) await writeFile(file, '');
    const spec = 'cluster: demo\nservices:\n  db: { blueprint: database, nodes: [node-2, node-3] }\n';
    await prepareDemo(cwd, {
      network,
      blueprints,
      spec: `${spec}  app: { blueprint: client, nodes: all }\n`,
    });
    await startDemo(t, cwd, network);
    const release = async (name: string) => {
      const app = `  app: { blueprint: client, nodes: [node-1], params: { db: { host: db }, release: ${name} } }\n`;
      await writeFile(join(cwd, 'cluster.yaml'), spec + app);
      await until(
        'a primary',
        async () => (await shoal(cwd, 'plan', 'cluster.yaml', '--on-nodes')).code === 0,
      );
      const { code, stdout, stderr } = await shoal(cwd, 'apply', 'cluster.yaml', '--yes');
      if (code !== 0) throw new Error(stdout + stderr);
    };
    await release('one');
    let answered = 0;
    const load = setInterval(
      () =>
        fetch(`http://${network}.1:8080/work`)
          .then((one) => one.text())
          .then(() => answered++, String),
      50,
    );
    t.teardown(() => clearInterval(load));
    await until('requests to compare with', () => answered > 200);
    await release('two');
    const shows = (text: RegExp) =>
      until(`${text}`, async () => text.exec((await shoal(cwd, 'status')).stdout)?.input, {
        intervalMs: 1000,
      });

    for (const file of [former, `${former}.works`]) await rm(file);
    await shows(/don't count against this revision, because db is waiting for a new primary/);
    await writeFile(next, '');
    const shown = await shows(
      /because db switched over from node-2 to node-3.*Likely cause: db switched over/s,
    );
    t.comment(shown);
    t.notMatch(shown, /revision restore|was rolled out there|answers worse/);
    t.match((await shoal(cwd, 'events')).stdout, 'db switched over from node-2 to node-3');

    const isRestored = async () =>
      (JSON.parse((await shoal(cwd, 'status', '--json')).stdout) as StatusView).revision.latest === 4;
    await t.resolves(
      until('the restore', isRestored, { timeoutMs: 180_000, intervalMs: 3000 }),
      'lasting failures still count',
    );
  },
);
