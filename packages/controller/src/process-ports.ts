import type { RequestListener } from 'node:http';
import {
  formatAddress,
  type Logger,
  type PeersHandlers,
  parseAddress,
  services as proto,
  type ShutdownStack,
} from '@shoal/common';
import { GrpcPeers } from './base/peers/grpc-peers.js';
import type { Peers } from './base/peers/peers.js';
import type { Roster } from './base/roster/roster.js';
import type { ControllerConfig } from './config.js';
import { operations } from './features.js';
import { usesTls } from './people/access/console-address.js';
import type { ClusterIdentity } from './records/cluster/cluster-identity.js';
import { ConsoleCertificate } from './records/cluster/console-certificate.js';
import type { ServerCertificate } from './records/cluster/server-certificate.js';
import { addConsoleFiles, consoleDirectory } from './serve/api/console-files.js';
import { listenHttp } from './serve/api/http-listener.js';
import { readMetricsToken } from './serve/api/metrics-token.js';
import { commonHeaders, createBareApp } from './serve/api/server.js';
import { hasAdminCredentials } from './serve/front/admin-check.js';
import type { Follower, FrontDeps } from './serve/front/follower.js';
import { leadingCall } from './serve/front/forward-grpc.js';
import { notLeading } from './serve/front/front-errors.js';
import { GrpcFront } from './serve/front/grpc-front.js';
import { HttpFront } from './serve/front/http-front.js';
import { createReadiness } from './serve/front/readiness.js';
import { Router } from './serve/front/router.js';
import { type GrpcService, startGrpcServer } from './serve/link/grpc-server.js';
import { MutualTlsCredentials } from './serve/link/mutual-tls.js';
import { healthService } from './serve/typed/health.js';
import { apiPackage, methodName } from './serve/typed/names.js';
import { reflectionService } from './serve/typed/reflection.js';
import { TypedTransport } from './serve/typed/typed-transport.js';

export interface ServersDeps {
  readonly config: Pick<ControllerConfig, 'http' | 'grpc' | 'dataDir'>;
  readonly cluster: Pick<ClusterIdentity, 'id' | 'authority'>;
  readonly certificate: ServerCertificate;
  /** Undefined with the embedded store. */
  readonly roster?: Roster | undefined;
  readonly logger: Logger;
  readonly now: () => number;
  /** How long requests wait for a leader, ms; for tests. */
  readonly leaderWaitMs?: number;
}

/** Both ports. They are open for the life of the process; the leader attaches its handlers. */
export interface Servers {
  /** With the actual ports, host:port. */
  readonly addresses: { readonly http: string; readonly grpc: string };
  readonly grpc: Pick<GrpcFront, 'attach'>;
  readonly typed: TypedTransport;
  readonly http: Pick<HttpFront, 'attach'>;
  /** Undefined with the embedded store. */
  readonly peers: Peers | undefined;
  readonly follower: Follower;
  readonly consoleCertificate: ConsoleCertificate;
}

/** How often the operator's certificate is read again, ms. */
const reloadMs = 60_000;

/**
 * Opens the gRPC and HTTP ports.
 * @throws ShoalError `failed_precondition` if it can't listen
 */
export async function openServers(deps: ServersDeps, stops: ShutdownStack): Promise<Servers> {
  const { config, cluster, roster, logger, now } = deps;
  const shared = roster && { roster, peers: new GrpcPeers({ roster, cluster, now }) };
  stops.add('peers', () => shared?.peers.connections.close());
  const follower: Follower = { isAdmin: (call) => hasAdminCredentials(call, config.dataDir, now()) };
  const front: FrontDeps = { router: new Router(roster, deps.leaderWaitMs), follower, shared };
  const grpc = new GrpcFront(front, operations);
  // A leader that is cut off from etcd may have a successor that it doesn't know.
  const readiness = createReadiness(front, () => http.isAttached && roster?.storeProblem() === undefined);
  // Most starts end before anyone asks for a page.
  let pages: Promise<RequestListener> | undefined;
  const http: HttpFront = new HttpFront({
    ...front,
    headers: commonHeaders(config.http.publicUrl),
    readiness,
    pages: () => {
      pages ??= pageRoutes(deps);
      return pages;
    },
    metricsToken: shared && (await readMetricsToken(config.dataDir)),
  });
  const { Enrollment, Link, Operations } = proto();
  const typed = new TypedTransport(operations);
  const names = new Set(operations.map(({ name }) => `${apiPackage}.${methodName(name).service}`));
  const services = [
    ...[Enrollment.service, Link.service, Operations.service, typed.definition].map((one) =>
      grpc.service(one),
    ),
    healthService([...names], readiness),
    reflectionService(
      () => typed.api,
      (call) => grpc.authenticate(call),
    ),
  ];
  if (shared !== undefined) {
    const handlers: PeersHandlers = {
      Ask: (call) => void shared.peers.answer(call),
      Http: (call) => http.accept(call, shared),
    };
    services.push({ definition: proto().Peers.service, handlers });
    shared.peers.handle(leadingCall, async () => {
      if (!grpc.isAttached) throw notLeading(shared.roster.self.name);
    });
  }
  const consoleCertificate = new ConsoleCertificate(config.http, logger, now);
  const addresses = {
    grpc: await openGrpcPort(deps, services, typed, stops),
    http: await openHttpPort(deps, http, consoleCertificate, stops),
  };
  return { addresses, grpc, typed, http, peers: shared?.peers, follower, consoleCertificate };
}

async function pageRoutes({ config, logger }: ServersDeps): Promise<RequestListener> {
  const app = createBareApp(config.http.publicUrl, logger);
  app.get('/healthz', async () => ({ status: 'ok' }));
  await addConsoleFiles(app, consoleDirectory());
  await app.ready();
  return app.routing;
}

async function openGrpcPort(
  { config, cluster, certificate }: ServersDeps,
  services: readonly GrpcService[],
  typed: TypedTransport,
  stops: ShutdownStack,
): Promise<string> {
  const credentials = new MutualTlsCredentials(certificate.current, cluster.authority.certificatePem);
  certificate.onRenewed((identity) => credentials.replace(identity, cluster.authority.certificatePem));
  const interceptors = [typed.interceptor()];
  const server = await startGrpcServer({ listen: config.grpc.listen, credentials, services, interceptors });
  stops.add('gRPC port', () => server.stop());
  return server.address;
}

async function openHttpPort(
  { config, certificate }: ServersDeps,
  front: HttpFront,
  own: ConsoleCertificate,
  stops: ShutdownStack,
): Promise<string> {
  await own.reload();
  const identity = () => own.current ?? certificate.current;
  const tls = usesTls(config.http) ? identity() : undefined;
  const listener = await listenHttp(parseAddress(config.http.listen), tls, (request, response) =>
    front.handle(request, response),
  );
  for (const source of [own, certificate]) source.onRenewed(() => listener.renewTls(identity()));
  const reloading = tls && setInterval(() => void own.reload(), reloadMs).unref();
  stops.add('HTTP port', () => {
    clearInterval(reloading);
    listener.close();
  });
  return formatAddress(listener.address);
}
