import type { Host } from '../machine/host.js';
import type { Cluster } from './cluster.js';
import { installEtcd } from './etcd.js';
import { procedure } from './procedure.js';
import { installShoal } from './shoal.js';

const page = 'guides/controllers.md';
const patient = { timeoutMs: 180_000 };

/** Moves a cluster to etcd and adds controllers, as docs/guides/controllers.md says. Each host gets an etcd member. */
export async function moveToEtcd({ controller, lab }: Cluster, others: readonly Host[]): Promise<void> {
  const [store] = await Promise.all([
    installEtcd([controller, ...others]),
    ...others.map((host) => installShoal(host, 'shoal', 'shoal-controller')),
  ]);
  const answers = (host: Host) =>
    lab.waitFor(() => host.exec('shoal node ls'), { what: `${host.name} to answer`, ...patient });
  await controller.exec('cat >> /etc/shoal/controller.yaml', { input: store });
  await controller.exec(procedure('Move to etcd', {}, page)('migrate'), patient);
  await answers(controller);
  const commands = procedure('Add a controller', { '10.0.0.1': controller.address }, page);
  const blueprints = await controller.exec('tar -c --ignore-failed-read /etc/shoal/blueprints | base64');
  for (const host of others) {
    await host.exec('base64 -d | tar -x -C /', { input: blueprints.stdout });
    const token = await controller.exec(commands('controller token'));
    await host.exec(commands('controller add'), { input: token.stdout, ...patient });
    await answers(host);
  }
}
