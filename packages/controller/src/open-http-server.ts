import { parseAddress } from '@shoal/common';
import type { ControllerConfig } from './base/config/config.js';
import type { Access } from './open-access.js';
import type { Servers } from './open-servers.js';
import { type ApiServer, type ApiServerOptions, createApiServer } from './serve/api/server.js';
import { consoleDirectory } from './surroundings.js';

export interface HttpServerComponents
  extends Pick<ApiServerOptions, 'dispatcher' | 'store' | 'metrics' | 'timeline' | 'logger' | 'now'> {
  readonly config: Pick<ControllerConfig, 'http' | 'dataDir' | 'store'>;
  readonly access: Access;
  readonly servers: Servers;
}

/** Serves console and API on the HTTP port, until it is closed. */
export async function openHttpServer(parts: HttpServerComponents): Promise<ApiServer> {
  const { config, servers, dispatcher, store, metrics, timeline, logger, now } = parts;
  parts.access.consoleAddress.listensOn(parseAddress(servers.addresses.http).port);
  const consoleDir = consoleDirectory();
  const server = await createApiServer({
    ...parts.access,
    dispatcher,
    store,
    metrics,
    timeline,
    logger,
    now,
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
