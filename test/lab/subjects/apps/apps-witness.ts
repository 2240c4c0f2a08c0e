import type { Host } from '../../machine/host.js';

/** A host that notes what tasks tell it, so that tests needn't believe Shoal's records. */
export interface Witness {
  /** A command for bash that sends one line. */
  say(words: string): string;
  /** The lines so far. */
  heard(): Promise<string[]>;
}

/** Starts a witness on a host. */
export async function startWitness(host: Host): Promise<Witness> {
  await host.install('socat');
  await host.exec(
    'touch /root/heard; systemd-run socat -u TCP-LISTEN:7000,fork,reuseaddr OPEN:/root/heard,append',
  );
  return {
    say: (words) => `echo "${words}" > /dev/tcp/${host.address}/7000`,
    heard: async () => (await host.read('/root/heard')).split('\n').filter(Boolean),
  };
}
