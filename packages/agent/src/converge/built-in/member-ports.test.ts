import { once } from 'node:events';
import { connect } from 'node:net';
import type { Manifest, MemberView, Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { Backend } from '../testing/backend.test.support.js';
import { member, startHost } from '../testing/harness.test.support.js';
import {
  answering,
  balancers,
  dataDirectory,
  fewer,
  manifest,
  programs,
  serving,
  setMembers,
} from './balancers.test.support.js';

// Both load balancers in front of a service whose nodes listen on different ports, with the real programs.

const [former, next, other] = [18_400, 18_401, 18_402];

function listening(name: string, host: string, port: number): MemberView {
  const one = serving(name, host);
  return { ...one, tags: { ...one.tags, prt: `gateway:${port},zone:1` } };
}

for (const [at, balancer] of balancers.entries()) {
  t.test(
    `${balancer} sends to the port on which each member listens`,
    { skip: needs(...programs[balancer]) },
    async (t) => {
      const [own, a, b] = [`127.41.${40 + at}.9`, `127.41.${40 + at}.1`, `127.41.${40 + at}.2`];
      const backends = [a, b].flatMap((host) => [former, next, other].map((port) => new Backend(host, port)));
      await Promise.all(backends.map((backend) => backend.start()));
      t.teardown(() => Promise.all(backends.map((backend) => backend.die())));
      const members = [member('lb', own), listening('a', a, former), serving('b', b)];
      const host = await startHost(t, { dataDir: dataDirectory(t), address: own, members });
      const paths = [{ path: '/other', service: 'gateway', port: other }];
      const params: Params = { listenOn: 'node', listenPort: 8080, paths, ...fewer[balancer] };
      const revision = (number: number, port: number): Manifest => {
        const { services, ...rest } = manifest(balancer, number, { ...params, port });
        return { ...rest, services: services.map((one) => ({ ...one, mainPorts: { gateway: port } })) };
      };
      const answers = (what: string, wanted: string[], path = '') =>
        until(what, async () => (await answering(`http://${own}:8080/${path}`)).join() === wanted.join());

      t.equal((await host.converge(revision(1, former))).failedHash, '');
      await answers("an older agent to get the pool's port", [`${a}:${former}`, `${b}:${former}`]);
      const client = connect(8080, own);
      t.teardown(() => client.destroy());
      const request = async (): Promise<string> => {
        client.write('HEAD / HTTP/1.1\r\nHost: lb\r\n\r\n');
        return String(await once(client, 'data'));
      };
      await request();

      await setMembers(host, [listening('a', a, next), listening('b', b, former)], own);
      await answers('a member to move first', [`${a}:${next}`, `${b}:${former}`]);
      await answers('another port to stay', [`${a}:${other}`, `${b}:${other}`], 'other');
      if (balancer === 'haproxy') t.notMatch(await request(), /connection: close/i, 'without a reload');

      t.equal((await host.converge(revision(2, next))).failedHash, '');
      await answers('the load balancer to move before a member', [`${a}:${next}`, `${b}:${former}`]);
      await setMembers(host, [listening('a', a, next), listening('b', b, next)], own);
      await answers('all to have moved', [`${a}:${next}`, `${b}:${next}`]);
    },
  );
}
