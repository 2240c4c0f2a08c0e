import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import { prepareDemo, processes, shoal, startDemo, temporaryDirectory } from '../demo.js';

const network = '127.142.0';
const password = 'p@ss:w/ör?d#100%';

/** A web server that answers with the result of this expression, or with 503 if that is false. */
const blueprint = (name: string, port: number, answer: string, health = '') => `name: ${name}
version: 1.0.0
description: For a test
parameters:
  port: { type: integer, default: ${port}, description: Port }
  text: { type: string, description: A text }
steps: [{ id: run, type: service }]
process:
  command:
    - "{{ nodeBinary }}"
    - -e
    - |
      http.createServer(({ url }, response) => {
        const answer = ${answer};
        response.writeHead(answer ? 200 : 503).end(String(answer));
      }).listen(${port}, '{{ node.address }}')
  environment: { TEXT: "{{ params.text }}" }
health:
  url: "http://{{ node.address }}:${port}/"
  healthyFor: 200ms
  interval: 200ms
  ${health}
`;

test("an application gets its database's URL, and follows a failover without the controller", async (t) => {
  const cwd = await temporaryDirectory(t);
  const blueprints = join(cwd, 'blueprints');
  const isPrimary = `url === '/' || fs.existsSync(process.env.TEXT + '/{{ node.address }}')`;
  const sources = {
    database: blueprint('database', 5432, isPrimary, 'primary: "http://{{ node.address }}:5432/primary"'),
    echo: blueprint('echo', 8080, 'process.env.TEXT'),
  };
  for (const [name, source] of Object.entries(sources)) {
    await mkdir(join(blueprints, name), { recursive: true });
    await writeFile(join(blueprints, name, 'blueprint.yaml'), source);
  }
  const database = `  db: { blueprint: database, nodes: all, params: { text: ${cwd} } }\n`;
  const first = '  app: { blueprint: echo, nodes: all, params: { text: none } }\n';
  await prepareDemo(cwd, { network, blueprints, spec: `cluster: demo\nservices:\n${first}${database}` });
  await startDemo(t, cwd, network);
  const hosts = [1, 2, 3].map((number) => `${network}.${number}`);
  const [, former = '', next = ''] = hosts;
  const seenEverywhere = (text: string) =>
    until(`all nodes use ${text}`, async () => {
      const answers = hosts.map((host) =>
        fetch(`http://${host}:8080/`).then((answer) => answer.text(), String),
      );
      return (await Promise.all(answers)).every((answer) => answer === text);
    });
  const url = (host: string) => `postgres://app:p%40ss%3Aw%2F%C3%B6r%3Fd%23100%25@${host}:5432/app`;

  await writeFile(join(cwd, 'password'), password);
  await shoal(cwd, 'secret', 'set', 'pw', '--file', 'password');
  const text = '{ url: ["postgres://app:", { secret: pw }, "@", { address: db }, "/app"] }';
  const app = `  app: { blueprint: echo, nodes: all, params: { text: ${text} } }\n`;
  await writeFile(join(cwd, 'cluster.yaml'), `cluster: demo\nservices:\n${app}${database}`);
  const refused = await shoal(cwd, 'apply', 'cluster.yaml');
  t.match(
    refused.stdout + refused.stderr,
    'service "db" has no address: none of its online nodes is the primary',
  );

  await writeFile(join(cwd, former), '');
  await until('the primary is announced', async () => {
    const { code } = await shoal(cwd, 'plan', 'cluster.yaml', '--on-nodes');
    return code === 0;
  });
  const applied = await shoal(cwd, 'apply', 'cluster.yaml');
  t.equal(applied.code, 0, applied.stderr);
  await seenEverywhere(url(former));
  t.notMatch(applied.stdout, 'p%40ss');

  const controller = processes().find(({ line }) => line.includes('controller run') && line.includes(cwd));
  t.ok(controller && process.kill(controller.pid, 'SIGKILL'), 'the controller is killed');
  await rm(join(cwd, former));
  await writeFile(join(cwd, next), '');
  const begun = performance.now();
  await seenEverywhere(url(next));
  t.comment(
    `all three nodes used the new primary after ${((performance.now() - begun) / 1000).toFixed(1)} s`,
  );
});
