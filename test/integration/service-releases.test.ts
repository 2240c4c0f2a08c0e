import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import t from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';

// With it, references aren't shortened.
delete process.env['SHOAL_VERBOSE'];

const spec = `cluster: demo
rollout: { gate: { observe: 0s } }
services:
  shop: { blueprint: nginx, nodes: [node-2, node-3], params: { listenPort: 8101, listenOn: node } }
  blog: { blueprint: nginx, nodes: [node-2, node-3], params: { listenPort: 8102, listenOn: node } }
`;

t.test('one service is deployed and rolled back without the other', { skip: needs('nginx') }, async (t) => {
  const [cwd, network] = [await temporaryDirectory(t), await ownNetwork('127.59')];
  await startDemo(t, cwd, network);
  const run = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await shoal(cwd, ...line.split(' '));
    t.equal(code, 0, line, { stderr });
    return stdout;
  };
  const served = async (): Promise<string> => {
    const urls = ['2:8101', '3:8101', '2:8102', '3:8102'].map((place) => `http://${network}.${place}/`);
    const get = async (url: string) => (await fetch(url, { headers: { connection: 'close' } })).text();
    return (await Promise.all(urls.map(get))).join(' ');
  };
  for (const name of ['s1', 's2', 'b1', 'b2']) {
    await mkdir(join(cwd, name));
    await writeFile(join(cwd, name, 'index.html'), name);
  }
  await writeFile(join(cwd, 'teams.yaml'), spec);
  await run('apply teams.yaml --yes');
  await Promise.all([run('deploy shop s1'), run('deploy blog b1')]);
  await run('deploy shop s2');
  await run('deploy blog b2 --strategy canary --no-wait');
  await run('undo shop --yes');
  t.equal(await served(), 's1 s1 b2 b1');
  t.match(await run('service releases shop'), /\n +7 +current .*restores shop.*\n +5 +succeeded .*deploys/);

  const [short] = /\S+@sha256:\w{12}\b/.exec(await run('upload ls shop')) ?? [];
  await run(`service set shop upload=${short}`);
  await run('rollout abort --service blog --follow');
  t.equal(await served(), 's2 s2 b1 b1');
  await run('undo --yes');
  t.equal(await served(), 's1 s1 b1 b1', "the last change is undone, and the aborted one doesn't return");
  await run('revision restore 6 --service shop');
  t.equal(await served(), 's2 s2 b1 b1');
});
