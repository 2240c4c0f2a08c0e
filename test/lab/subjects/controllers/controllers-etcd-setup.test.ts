import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { copyEtcd } from '../../cluster/etcd.js';
import { procedure } from '../../cluster/procedure.js';

t.test(
  'the documented etcd with three members and TLS serves a controller, also after losing a host',
  async (t) => {
    const cluster = await createCluster({ nodes: ['node1'], spares: ['spare'] });
    t.teardown(() => cluster.destroy());
    const { lab, controller } = cluster;
    const hosts = ['spare', 'node1', 'controller'].map((name) => lab.host(name));
    const addresses = Object.fromEntries(hosts.map(({ address }, index) => [`10.0.0.${index + 1}`, address]));
    const block = procedure('etcd', addresses, 'guides/controllers.md');

    await controller.exec(`cd /root\n${block('openssl')}`);
    for (const host of hosts) {
      await copyEtcd(host);
      for (const file of ['/root/ca.crt', '/root/etcd.crt', '/root/etcd.key'])
        await host.write(file, await controller.read(file));
      await host.exec(`cd /root; ip=${host.address}\n${block('ETCD_NAME')}`);
    }
    await controller.exec(`cd /root\n${block('-o shoal')}`);
    await Promise.all(hosts.map((host) => host.exec('systemctl start etcd', { timeoutMs: 120_000 })));

    await controller.exec('systemctl stop shoal-controller');
    await controller.exec('cat >> /etc/shoal/controller.yaml', { input: block('endpoints:') });
    await cluster.shoal(['controller', 'migrate', '--to', 'etcd']);
    await controller.exec('systemctl start shoal-controller');
    const change = () =>
      lab.waitFor(async () => (await cluster.shoal(['token', 'create'], { check: false })).code === 0, {
        what: 'a change',
        timeoutMs: 120_000,
      });
    await t.resolves(change(), 'with three members');
    await lab.host('spare').powerCut();
    await t.resolves(change(), 'with two members');
    if (!t.passing()) t.comment(await cluster.journals());
  },
);
