import { Gauge, type Registry } from 'prom-client';
import { listControllers, type SharedControllers } from '../status/controllers.js';

/** Adds what every controller on etcd reports. With the embedded store, these metrics have no series. */
export function addControllersMetrics(registry: Registry, shared: SharedControllers | undefined): void {
  const add = (
    name: string,
    help: string,
    read: (from: SharedControllers) => number | boolean | null | undefined,
  ): void => {
    new Gauge({
      name,
      help,
      registers: [registry],
      collect() {
        const value = shared === undefined ? undefined : read(shared);
        if (value === undefined || value === null) this.remove({});
        else this.set(Number(value));
      },
    });
  };
  const leaderOf = (from: SharedControllers) =>
    listControllers(from).controllers.find(({ role }) => role === 'leader');
  const notices = (code: string) => (from: SharedControllers) =>
    listControllers(from).notices.filter((notice) => notice.code === code).length;
  const seconds = (ms: number | null | undefined) => ms && ms / 1000;
  add(
    'shoal_controller_is_leader',
    '1 on the leader, else 0.',
    (from) => leaderOf(from)?.name === from.roster.self.name,
  );
  add(
    'shoal_controller_has_leader',
    '1 while this controller can use etcd and knows a leader.',
    (from) => leaderOf(from) !== undefined,
  );
  add('shoal_controllers', 'Controllers, including offline ones.', ({ roster }) => roster.members().length);
  add('shoal_controllers_offline', 'Controllers without a lease in etcd.', notices('controller-offline'));
  add(
    'shoal_controllers_failing',
    'Controllers whose last attempt to lead failed.',
    notices('controller-cannot-lead'),
  );
  add(
    'shoal_controller_versions_differ',
    '1 while controllers run different versions.',
    notices('controller-versions-differ'),
  );
  add(
    'shoal_controller_settings_differ',
    "Controllers whose shared settings differ from the leader's.",
    notices('controller-settings-differ'),
  );
  add('shoal_etcd_quorum', '1 while etcd answers with a quorum.', (from) => from.etcdHealth()?.quorum);
  add(
    'shoal_etcd_members_offline',
    "Endpoints of etcd that don't answer.",
    (from) => from.etcdHealth()?.members.filter(({ reachable }) => !reachable).length,
  );
  add('shoal_etcd_size_bytes', "Size of etcd's database.", (from) => from.etcdHealth()?.sizeBytes);
  add('shoal_etcd_quota_bytes', "Limit of etcd's database.", (from) => from.etcdHealth()?.quotaBytes);
  add('shoal_etcd_write_seconds', 'Duration of recent writes to etcd.', (from) =>
    seconds(from.etcdHealth()?.writeMs),
  );
  add('shoal_etcd_certificate_expires_seconds', 'When the client certificate for etcd expires.', (from) =>
    seconds(from.etcdHealth()?.certificateExpiresAt),
  );
}
