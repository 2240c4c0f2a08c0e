import { SerialQueue } from '@shoal/common';
import { updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';
import { keepCredentialsFile } from '../../records/cluster/credentials-file.js';
import { adminGenerationOf } from '../access/links.js';
import type { CommandAddresses } from './command-addresses.js';

export interface AdminCredentialsDeps {
  readonly config: { readonly dataDir: string; readonly certificateTtlMs: number };
  readonly store: Store;
  readonly cluster: Pick<ClusterIdentity, 'id' | 'authority'>;
  readonly commandAddresses: CommandAddresses;
  readonly now: () => number;
}

/** Keeps `admin-credentials.json` up to date, and revokes its copies. */
export class AdminCredentialsKeeper {
  readonly #deps: AdminCredentialsDeps;
  readonly #writes = new SerialQueue();

  constructor(deps: AdminCredentialsDeps) {
    this.#deps = deps;
  }

  /** Certificates with a lower generation are revoked. 0: none are. */
  generation(): Promise<number> {
    return adminGenerationOf(this.#deps.store);
  }

  /** Writes the file if it is missing or out of date. Returns its path. */
  keep(): Promise<string> {
    const { config, cluster, commandAddresses, now } = this.#deps;
    const [server = commandAddresses.local, ...otherServers] = commandAddresses.all;
    return this.#writes.run(async () =>
      keepCredentialsFile({
        dataDir: config.dataDir,
        server,
        otherServers,
        ...commandAddresses.others,
        localServer: commandAddresses.local,
        generation: await this.generation(),
        clusterId: cluster.id,
        authority: cluster.authority,
        ttlMs: config.certificateTtlMs,
        now: now(),
      }),
    );
  }

  /** Revokes all certificates that the file ever had, and writes a new one. Returns its path. */
  async rotate(): Promise<string> {
    const { store, now } = this.#deps;
    // The time, because a counter would repeat its numbers after a restore.
    await updateJson<number>(store, keys.adminGeneration, (last = 0) =>
      Math.max(last + 1, Math.floor(now())),
    );
    return this.keep();
  }
}
