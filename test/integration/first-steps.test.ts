import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ownNetwork } from '@shoal/common/testing/own-network';
import t from 'tap';
import { ended, shoal, startDemo, temporaryDirectory } from '../demo.js';

// What a new user does first, with whichever service the demo finds on this machine.

t.test('the demo serves, takes a change, refuses a bad one, and returns to its first revision', async (t) => {
  const [cwd, network] = [await temporaryDirectory(t), await ownNetwork('127.59')];
  const { demo } = await startDemo(t, cwd, network, { flags: [] });
  const served = async (body: string, message: string): Promise<void> => {
    const ask = async (node: number): Promise<string> =>
      (await fetch(`http://${network}.${node}:8080/`, { headers: { connection: 'close' } })).text();
    t.strictSame(await Promise.all([1, 2, 3].map(ask)), [body, body, body], message);
  };
  const first = await readFile(join(cwd, '.shoal-demo/cluster.yaml'), 'utf8');
  const apply = async (spec: string) => {
    await writeFile(join(cwd, 'next.yaml'), spec);
    return await shoal(cwd, 'apply', 'next.yaml');
  };
  await served('Hello from Shoal.\n', 'all nodes serve');

  const changed = first.replace('Hello from Shoal.', 'Changed.');
  t.match(await apply(changed), { code: 0 });
  await served('Changed.\n', 'all nodes serve the change');
  t.equal(await (await fetch(`http://${network}.1:8088/`)).text(), 'Changed.\n', 'so does the load balancer');

  // nginx and the gateway that stands in for it both refuse this port.
  const bad = changed.replace(/^( +)body:/m, '$1upstreams: ["127.0.0.1:99999"]\n$&');
  t.match(await apply(bad), { code: 7, stderr: /failed on node-1, service web/ });
  await served('Changed.\n', 'the bad change reached no client');

  t.match(await shoal(cwd, 'revision', 'restore', '1'), { code: 0 });
  await served('Hello from Shoal.\n', 'the change is undone');

  const gone = ended(demo);
  demo.kill('SIGINT');
  t.equal(await gone, 0);
});
