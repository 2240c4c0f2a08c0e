import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeView, RolloutView } from '@shoal/common';
import { test } from 'tap';
import { type Outcome, prepareDemo, shoal, shoalOnTerminal, startDemo, temporaryDirectory } from '../demo.js';

// Changes that fail on nodes or because of other operators. Each must give a clear message and keep the
// services running. Invalid files are tested in bad-input.test.ts.

const network = '127.86.0';
const nodes = ['node-1', 'node-2', 'node-3'];

/** A service that responds with `status` at `/`, but always with 200 to health checks. */
const blueprint = (name: string, template = '{{ params.body }}'): string => `name: ${name}
version: 1.0.0
description: A server for tests
parameters:
  body: { type: string, default: one, description: What it answers }
  status: { type: integer, default: 200, description: Status of its answers }
steps:
  - { id: body, type: file, path: "{{ service.directory }}/body", content: ${JSON.stringify(template)}, notify: restart }
  - { id: program, type: file, path: "{{ service.directory }}/app.mjs", template: app.mjs, notify: restart }
  - { id: run, type: service }
process: { command: ["{{ nodeBinary }}", "{{ files.program.path }}", "{{ files.body.path }}"] }
health:
  url: "http://{{ node.address }}:8080/health"
  probes: ["http://{{ node.address }}:8080/"]
  interval: 200ms
  healthyFor: 400ms
  deadline: 3s
`;
const program = `import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const body = readFileSync(process.argv[2], 'utf8');
createServer(({ url }, answer) => answer.writeHead(url === '/health' ? 200 : {{ params.status }}).end(body)).listen(8080, '{{ node.address }}');
`;

/** Runs two commands at the same time. Returns the successful one first. */
async function together(...runs: readonly Promise<Outcome>[]): Promise<readonly [Outcome, Outcome]> {
  const [a, b] = (await Promise.all(runs)).toSorted((one, other) => one.code - other.code);
  if (a === undefined || b === undefined) throw new Error('not two');
  return [a, b];
}

const specOf = (params: string, blueprint = 'own', extra = ''): string => `cluster: demo
rollout: { gate: { observe: 0s } }
services:
  app:
    blueprint: ${blueprint}
    nodes: all
    params: ${params}
${extra}`;

test('a failed change is reported clearly and undone', { timeout: 480_000 }, async (t) => {
  const cwd = await temporaryDirectory(t);
  const blueprints = join(cwd, 'blueprints');
  const write = async (name: string, template?: string): Promise<void> => {
    await mkdir(join(blueprints, name, 'templates'), { recursive: true });
    await writeFile(join(blueprints, name, 'blueprint.yaml'), blueprint(name, template));
    await writeFile(join(blueprints, name, 'templates/app.mjs'), program);
  };
  await write('own');
  const state = await prepareDemo(cwd, { network, blueprints, spec: specOf('{}') });
  await startDemo(t, cwd, network);
  const apply = async (spec: string, ...flags: string[]) => {
    const file = `spec-${Math.random()}.yaml`;
    await writeFile(join(cwd, file), spec);
    return await shoal(cwd, 'apply', file, ...flags);
  };
  const ask = async <T>(...args: string[]): Promise<T> =>
    JSON.parse((await shoal(cwd, ...args, '--json')).stdout) as T;
  const answers = () =>
    Promise.all(
      nodes.map(async (_, i) => {
        const answer = await fetch(`http://${network}.${i + 1}:8080/`);
        return `${answer.status} ${await answer.text()}`;
      }),
    );
  const everywhere = (answer: string): string[] => nodes.map(() => answer);
  const agents = () =>
    Promise.all(
      nodes.map(async (node) => JSON.parse(await readFile(join(state, node, 'lock'), 'utf8')).pid as number),
    );

  await t.test('a template with an endless loop or a gigabyte of output does no harm', async (t) => {
    const before = await agents();
    const many = '(1..50000)';
    const cases: readonly (readonly [string, string, RegExp])[] = [
      [
        'endless',
        `{% for a in ${many} %}{% for b in ${many} %}{% for c in ${many} %}{% endfor %}{% endfor %}{% endfor %}`,
        /takes longer than 5000 ms to render|needs too much memory to render/,
      ],
      [
        'gigabyte',
        `{% for a in ${many} %}${'x'.repeat(20_000)}{% endfor %}`,
        /renders to more than 4194304 characters/,
      ],
    ];
    for (const [name, template, expected] of cases) {
      await write(name, template);
      const { code, stderr } = await apply(specOf('{}', name));
      t.equal(code, 7, stderr);
      t.match(stderr, /failed on node-1, service app, step body: /);
      t.match(stderr, expected);
      t.match(stderr, 'nothing was changed; the node keeps running as before');
      t.same(await answers(), everywhere('200 one'));
    }
    t.same(await agents(), before, 'no agent has ended');
  });

  await t.test('a health URL that always succeeds is exposed by the other checks', async (t) => {
    const { code, stderr } = await apply(specOf('{ body: two, status: 500 }'));
    t.equal(code, 7, stderr);
    t.match(stderr, /failed on node-1, service app, step health: .*8080\/: answered 500/);
    t.match(stderr, 'its changes were rolled back');
    const failure = { parts: [{ code: 'not-healthy', args: { detail: 'answered 500' } }] };
    t.match(await ask<RolloutView>('rollout', 'show'), {
      status: 'failed',
      undone: true,
      nodes: [{ failure }],
    });
    t.same(await answers(), everywhere('200 one'));
  });

  await t.test(
    'if two operators apply at the same time, the second gets an error or supersedes the first',
    async (t) => {
      const { number } = await ask<{ number: number }>('revision', 'show');
      const based = (who: string) => apply(specOf(`{ body: ${who} }`), '--based-on', String(number));
      const [first, second] = await together(based('ann'), based('bob'));
      t.equal(first.code, 0, first.stderr);
      t.equal(second.code, 5, second.stderr);
      t.match(
        second.stderr,
        new RegExp(`Based on revision ${number}, but there are newer ones: ${number + 1} by admin at`),
      );
      t.match(second.stderr, `shoal revision diff ${number} ${number + 1}`);
      const [kept] = await answers();
      t.match(kept, /^200 (ann|bob)$/);
      t.same(await answers(), everywhere(kept ?? ''), 'all nodes run the same one of the two');

      const [winner, loser] = await together(apply(specOf('{ body: cat }')), apply(specOf('{ body: dan }')));
      t.equal(winner.code, 0, winner.stderr);
      t.equal(loser.code, 5, loser.stderr);
      t.match(loser.stderr, `Revision ${number + 2} was superseded by a newer one`);
      const { spec } = await ask<{ spec: string }>('revision', 'show', String(number + 3));
      t.same(
        await answers(),
        everywhere(`200 ${/body: (\w+)/.exec(spec)?.[1]}`),
        'all nodes run the later one',
      );
    },
  );

  await t.test('an earlier configuration can be restored even if its blueprint was removed', async (t) => {
    const before = await answers();
    const { number: good } = await ask<{ number: number }>('revision', 'show');
    await write('next');
    await rename(join(blueprints, 'own'), join(cwd, 'gone'));
    const failing = specOf('{ body: new }', 'next', '    perNode: { node-2: { status: 500 } }\n');
    const { code, stdout, stderr } = await apply(failing);
    t.equal(code, 7, stdout + stderr);
    t.match(stderr, /node-1: undone/);
    t.same(await answers(), before);
    for (const { desired, running, failed, name } of await ask<NodeView[]>('node', 'ls')) {
      t.equal(running?.revision, good, name);
      t.equal(running?.hash, desired?.hash, name);
      t.equal(failed !== null, name === 'node-2', name);
    }

    t.match(await apply(specOf('{}')), { code: 2, stderr: /spec-.*\.yaml:5:16: unknown blueprint "own"/ });
    const restored = await shoal(cwd, 'revision', 'restore', '1');
    t.equal(restored.code, 0, restored.stderr);
    t.same(await answers(), everywhere('200 one'));
  });

  await t.test('a running service is only removed after a confirmation', async (t) => {
    const on = (list: string): string => specOf('{}', 'next').replace('nodes: all', `nodes: [${list}]`);
    await writeFile(join(cwd, 'fewer.yaml'), on('node-1, node-2'));
    const warning = 'It removes the service app from node-3.';
    t.match(await shoal(cwd, 'plan', 'fewer.yaml'), { code: 0, stdout: warning });
    const stopped = await shoal(cwd, 'apply', 'fewer.yaml');
    t.match(stopped, { code: 5, stderr: warning }, 'a pipeline stops');
    t.match(stopped.stderr, 'affects 3 of 3 nodes:\n~ services.app.blueprint, services.app.nodes');
    for (const [key, answer] of Object.entries({ Enter: '\n', 'Ctrl-C': '\x03', 'Ctrl-D': '\x04' }))
      t.match(
        await shoalOnTerminal(cwd, answer, 'apply', 'fewer.yaml'),
        { code: 5, stdout: 'Cancelled' },
        key,
      );
    t.same(await answers(), everywhere('200 one'));
    t.match(await shoalOnTerminal(cwd, 'y\n', 'apply', 'fewer.yaml'), { code: 0, stdout: warning });
    await t.rejects(fetch(`http://${network}.3:8080/`));
    t.match(await apply(on('node-1'), '--yes', '--json'), { code: 0, stderr: 'from node-2' });
  });
});
