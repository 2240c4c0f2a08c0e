import { parseAddress } from '@shoal/common';
import type { LeaderApi } from './leader-features.js';
import type { Servers } from './process-ports.js';
import { type ApiServer, createApiServer } from './serve/api/server.js';
import { consoleDirectory } from './surroundings.js';

/** Serves console and API on the HTTP port, until it is closed. */
export async function openHttpServer(
  { parts, dispatcher, metrics }: LeaderApi,
  servers: Servers,
): Promise<ApiServer> {
  const { config } = parts;
  parts.consoleAddress.listensOn(parseAddress(servers.addresses.http).port);
  const consoleDir = consoleDirectory();
  const server = await createApiServer({
    ...parts,
    dispatcher,
    metrics,
    publicUrl: config.http.publicUrl,
    dataDir: config.dataDir,
    keepsFirstRun: config.store?.etcd !== undefined,
    ...(consoleDir === undefined ? {} : { consoleDir }),
  });
  const detach = servers.http.attach(server.handle);
  return {
    ...server,
    close: async () => {
      await Promise.all([detach(), server.close()]);
    },
  };
}
