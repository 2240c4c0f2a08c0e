import { parseAddress } from '@shoal/common';
import { type ApiServer, type ApiServerOptions, createApiServer } from './api/server.js';
import type { ServerCertificate } from './cluster/server-certificate.js';
import type { ControllerConfig } from './config.js';
import type { Access } from './open-access.js';
import { consoleDirectory, isLoopback } from './surroundings.js';

export interface HttpServerComponents
  extends Pick<ApiServerOptions, 'dispatcher' | 'store' | 'metrics' | 'timeline' | 'logger' | 'now'> {
  readonly config: Pick<ControllerConfig, 'http' | 'dataDir'>;
  readonly access: Access;
  readonly certificate: ServerCertificate;
}

/** Starts the HTTP server: console and API. It uses TLS unless only this host can reach it. */
export async function openHttpServer(parts: HttpServerComponents): Promise<ApiServer> {
  const { config, certificate, dispatcher, store, metrics, timeline, logger, now } = parts;
  const tls = config.http.tls === 'auto' && !isLoopback(config.http.listen);
  const consoleDir = consoleDirectory();
  const server = await createApiServer({
    ...parts.access,
    dispatcher,
    store,
    metrics,
    timeline,
    logger,
    now,
    listen: parseAddress(config.http.listen),
    dataDir: config.dataDir,
    ...(tls ? { tls: certificate.current } : {}),
    ...(consoleDir === undefined ? {} : { consoleDir }),
  });
  if (tls) certificate.onRenewed((identity) => server.renewTls(identity));
  return server;
}
