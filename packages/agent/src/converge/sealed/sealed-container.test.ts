import type { ManifestTask } from '@shoal/common';
import t from 'tap';
import { type ContainerPlan, containerTask, containerUnit } from '../container/container-unit.js';
import { containerPort, readContainerUnit, sealedContainer } from './sealed-container.js';

const plan: ContainerPlan = {
  service: 'shop',
  image: 'localhost/shop:1',
  settings: {
    image: 'shop:1',
    network: 'bridge',
    command: ['serve', '--network=host', 'two words'],
    environment: { GREETING: 'hello world' },
    ports: [{ port: 8080, containerPort: 80 }],
    volumes: [
      { name: 'data', path: '/data' },
      { hostPath: '/run/mail.sock', path: '/mail.sock', readOnly: true },
    ],
  },
  files: [{ source: '/var/lib/shop/secret.key', path: '/run/secrets/key' }],
  variablesFile: '/var/lib/shop/environment',
  stopTimeoutMs: 1000,
  facts: {},
};
const task = { name: 'migrate', command: ['migrate'], arguments: true } as unknown as ManifestTask;

function seal(unit: string): string {
  const container = readContainerUnit(unit);
  if (container === undefined) throw new Error('not a container');
  const copies = new Map(container.mounts.map(({ source }, index) => [source, `/copies/${index}`]));
  const formerFiles = new Map([['/var/lib/shop/environment', '/var/lib/shop/.old']]);
  return sealedContainer(unit, container, container.mounts, {
    relayPid: 7,
    copies,
    formerFiles,
    sockets: [],
    yields: false,
  });
}

t.test(
  'a sealed container has neither the name, the network, the ports nor the volumes of the real one',
  async (t) => {
    for (const [unit, command] of [
      [containerUnit(plan, 'whole'), 'serve --network=host "two words"'],
      [containerTask(plan, task).join('\n'), 'migrate'],
    ] as const) {
      const [, options = '', rest] = /^ExecStart=(.*) localhost\/shop:1 (.*)$/m.exec(seal(unit)) ?? [];
      t.equal(rest, command);
      t.same(options.match(/--(name|network|publish|mac-address|volume|env-file)=\S+/g), [
        '--name=%N',
        '--network=ns:/proc/7/ns/net',
        '--env-file=/var/lib/shop/.old',
        '--volume=/run/%N/secret.key:/run/secrets/key:ro,Z',
        '--volume=/copies/0:/data:rw',
        '--volume=/copies/1:/mail.sock:ro',
      ]);
      t.match(options, '"--env=GREETING=hello world"');
    }
  },
);

t.test('requests go to the port in the container', async (t) => {
  const container = readContainerUnit(containerUnit(plan, 'whole'));
  t.same(container && [containerPort(container, 8080), containerPort(container, 9000)], [80, 9000]);
});
