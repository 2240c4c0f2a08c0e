import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';

const base = `cluster: demo
rollout: { gate: { observe: 0s } }
services:
  app:
    blueprint: gateway
    nodes: [node-1]
`;

test("an uploaded blueprint runs, and its versions can't change", async (t) => {
  const cwd = await temporaryDirectory(t);
  await startDemo(t, cwd, '127.83.0');
  const file = join(cwd, 'gw/blueprint.yaml');
  const change = async (before: string, after: string) =>
    await writeFile(file, (await readFile(file, 'utf8')).replace(before, after));
  const gateway = `  gw: { blueprint: gw, nodes: all, needs: [app], params: { port: 18081 } }\n`;
  await writeFile(join(cwd, 'gw.yaml'), base + gateway);

  await shoal(cwd, 'blueprint', 'new', 'gw');
  const rows =
    '[{"listenPort": {{ params.port }}, "problem": {% if node.name == "node-2" %}"slow"{% else %}null{% endif %}}]';
  await appendFile(file, `reports: [{ name: ports, description: Its ports, command: [echo, '${rows}'] }]\n`);
  t.match(await shoal(cwd, 'blueprint', 'add', 'gw'), { code: 0, stdout: 'gw@0.1.0 added\n' });
  const applied = await shoal(cwd, 'apply', 'gw.yaml', '--yes');
  t.equal(applied.code, 0, applied.stdout + applied.stderr);
  // The demo's nodes share this host, so each server only listens on its node's address.
  for (const n of [1, 2, 3]) t.equal(await (await fetch(`http://127.83.0.${n}:18081/`)).text(), 'hello\n');

  t.match(await shoal(cwd, 'service', 'report', 'gw', '--check'), {
    code: 7,
    stdout: /^Its ports\n\nNODE +LISTEN PORT +PROBLEM\nnode-1 +18081 +-\nnode-2 +18081 +slow\nnode-3/,
  });
  t.match(await shoal(cwd, 'service', 'report', 'gw', 'ports', '--node', 'node-3', '--check'), { code: 0 });
  t.match((await shoal(cwd, 'service', 'show', 'gw')).stdout, /\nports +Its ports\n/);

  await change('Answer to every request', 'Answer to each request');
  t.match(await shoal(cwd, 'blueprint', 'add', 'gw'), {
    code: 5,
    stderr: /gw@0.1.0 already exists \(uploaded\) with different content\n.*Give the blueprint a new version/,
  });
  await change('version: 0.1.0', 'version: 0.2.0');
  t.match(await shoal(cwd, 'blueprint', 'add', 'gw'), { code: 0, stdout: 'gw@0.2.0 added\n' });
  t.match(
    (await shoal(cwd, 'blueprint', 'ls')).stdout,
    /gw +0\.1\.0 \(older\) +uploaded +gw .*\ngw +0\.2\.0 +uploaded +- /,
  );
  t.match(await shoal(cwd, 'plan', 'gw.yaml'), {
    code: 0,
    stdout: /^~ blueprint of gw: gw@0.1.0 -> gw@0.2.0$/m,
  });
  t.match(await shoal(cwd, 'blueprint', 'rm', 'gw@0.1.0'), {
    code: 5,
    stderr: /gw@0.1.0 is used by the newest revision: gw/,
  });
  const circle = base.replace('[node-1]', '[node-1]\n    needs: [gw]') + gateway;
  await writeFile(join(cwd, 'circle.yaml'), circle);
  t.match(await shoal(cwd, 'plan', 'circle.yaml'), {
    code: 2,
    stderr: /circle.yaml:7:13: services need each other in a cycle: app -> gw -> app/,
  });
  await writeFile(join(cwd, 'app.yaml'), base);
  const { code, stdout, stderr } = await shoal(cwd, 'apply', 'app.yaml', '--yes');
  t.equal(code, 0, stdout + stderr);
  t.match(await shoal(cwd, 'blueprint', 'rm', 'gw@0.1.0'), { code: 0, stdout: 'removed gw@0.1.0\n' });
});
