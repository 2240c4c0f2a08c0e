import { parseAddress } from '@shoal/common';
import { type ApiServer, type ApiServerOptions, createApiServer } from './api/server.js';
import type { ServerCertificate } from './cluster/server-certificate.js';
import type { ControllerConfig } from './config.js';
import type { Access } from './open-access.js';
import { consoleDirectory, usesTls } from './surroundings.js';

export interface HttpServerComponents
  extends Pick<ApiServerOptions, 'dispatcher' | 'store' | 'metrics' | 'timeline' | 'logger' | 'now'> {
  readonly config: Pick<ControllerConfig, 'http' | 'dataDir'>;
  readonly access: Access;
  readonly certificate: ServerCertificate;
}

/** How often the operator's certificate is read again, ms. */
const reloadMs = 60_000;

/** Starts the HTTP server: console and API. */
export async function openHttpServer(parts: HttpServerComponents): Promise<ApiServer> {
  const { config, certificate, dispatcher, store, metrics, timeline, logger, now } = parts;
  const tls = usesTls(config.http);
  const own = parts.access.consoleCertificate;
  await own.reload();
  const identity = () => own.current ?? certificate.current;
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
    publicUrl: config.http.publicUrl,
    dataDir: config.dataDir,
    ...(tls ? { tls: identity() } : {}),
    ...(consoleDir === undefined ? {} : { consoleDir }),
  });
  if (!tls) return server;
  for (const source of [own, certificate]) source.onRenewed(() => server.renewTls(identity()));
  const reloading = setInterval(() => void own.reload(), reloadMs).unref();
  return { ...server, close: () => server.close().finally(() => clearInterval(reloading)) };
}
