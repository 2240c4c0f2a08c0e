import type { Host } from './host.js';

/** The file system of a data directory, which a test can fill. */
export interface SmallDisk {
  /** Uses up all space, and keeps taking whatever becomes free. */
  fill(): Promise<void>;
  free(): Promise<void>;
}

/** Moves the data directory of a host's agent or controller to a file system of 64 MiB, and restarts it. */
export async function useSmallDisk(host: Host, role: 'agent' | 'controller'): Promise<SmallDisk> {
  await host.exec(`set -e
    systemctl stop shoal-${role}
    mv /var/lib/shoal /var/lib/shoal.before
    mkdir /var/lib/shoal
    mount -t tmpfs -o size=64m,mode=755 tmpfs /var/lib/shoal
    cp -a /var/lib/shoal.before/. /var/lib/shoal
    systemctl start shoal-${role}`);
  const write = 'head -c 64M /dev/zero >> /var/lib/shoal/filler 2>/dev/null';
  return {
    async fill() {
      await host.exec(`! ${write} && systemd-run --unit=filler sh -c 'while ! ${write}; do sleep 0.2; done'`);
    },
    async free() {
      await host.exec('systemctl stop filler && rm /var/lib/shoal/filler');
    },
  };
}
