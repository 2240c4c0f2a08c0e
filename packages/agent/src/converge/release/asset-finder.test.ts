import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Test, t } from 'tap';
import type { Instance, VersionGroup } from '../model/release-routing.js';
import { AssetFinder } from './asset-finder.js';

const asset = { service: 'shop', port: 80, serverName: '', host: 'shop', scheme: 'http', path: '/app.js' };

async function version(t: Test, id: string, answer: RequestListener): Promise<VersionGroup> {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { id, instances: [{ host: '127.0.0.1', port } as Instance], isLeaving: false };
}

const lacksIt: RequestListener = (_, response) => response.writeHead(404).end();

t.test('an asset is found although the agent stands still for a second', async (t) => {
  const versions = [
    await version(t, 'old', lacksIt),
    await version(t, 'new', (_, response) => response.end()),
  ];
  const finding = new AssetFinder().find(asset, versions);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
  t.same(await finding, versions[1]?.instances[0]);
});

t.test('a version that does not answer gets the request if the other lacks the asset', async (t) => {
  const versions = [await version(t, 'old', lacksIt), await version(t, 'new', () => {})];
  t.same(await new AssetFinder().find(asset, versions), versions[1]?.instances[0]);
});
