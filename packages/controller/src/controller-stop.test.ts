import { connect, createServer, type Socket } from 'node:net';
import { parseAddress } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { fixture, start } from './controller.test.support.js';
import { enroll, FakeAgent } from './serve/link/fake-agent.test.support.js';

interface Cable {
  readonly address: string;
  cut(): void;
  /** Whether all connections at the far end are closed, so that data sent there is refused. */
  isClosed(): boolean;
}

/**
 * A connection to an address that can be cut like a cable: no more data passes, and neither end is notified.
 */
async function cable(t: Test, address: string): Promise<Cable> {
  const ends = new Set<Socket>();
  const farEnds: Socket[] = [];
  const { host, port } = parseAddress(address);
  const server = createServer({ allowHalfOpen: true }, (near) => {
    const far = connect({ host, port, allowHalfOpen: true });
    farEnds.push(far);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      ends.add(from);
      from.on('error', () => undefined);
      from.on('data', (data) => to.write(data));
    }
  });
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  t.teardown(() => {
    for (const end of ends) end.destroy();
    server.close();
  });
  const bound = server.address();
  return {
    address: `${host}:${typeof bound === 'object' && bound !== null ? bound.port : 0}`,
    cut: () => {
      for (const end of ends) end.pause();
    },
    isClosed: () => {
      for (const far of farEnds) far.write('x');
      return farEnds.length > 0 && farEnds.every(({ destroyed }) => destroyed);
    },
  };
}

t.test('stops within seconds even if a connected agent and a silent host are cut off', async (t) => {
  const controller = await start(t, fixture(t));
  const { grpc } = controller.addresses;
  const { token } = await controller.parts.tokens.create({ ttlMs: 60_000, uses: 1, createdBy: 'ann' });
  const way = await cable(t, grpc);
  const agent = new FakeAgent(way.address, await enroll(grpc, token, 'a'));
  t.teardown(() => agent.close());
  await agent.connect();
  await until('the link', () => controller.parts.nodes.views().some(({ connected }) => connected));
  const { host, port } = parseAddress(way.address);
  const silent = connect({ host, port });
  t.teardown(() => silent.destroy());
  await new Promise<void>((resolve) => silent.once('connect', resolve));
  way.cut();
  const began = performance.now();
  await controller.stop();
  const took = performance.now() - began;
  t.ok(took < 45_000, `it took ${Math.round(took)} ms`);
  await until('no connection is open that could keep the process running', () => way.isClosed());
});
