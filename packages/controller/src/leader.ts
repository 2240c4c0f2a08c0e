import { parseAddress, type ShutdownStack } from '@shoal/common';
import type { Leadership } from './base/roster/leadership.js';
import type { Roster } from './base/roster/roster.js';
import type { ControllerConfig } from './config.js';
import { openLeaderContext } from './leader-context.js';
import { type LeaderApi, type LeaderModules, openFeatures } from './leader-features.js';
import { openGrpcServer } from './leader-grpc.js';
import type { ProcessModules } from './process-modules.js';
import type { Servers } from './process-ports.js';
import { consoleDirectory } from './serve/api/console-files.js';
import { type ApiServer, createApiServer } from './serve/api/server.js';

/** A controller that leads. */
export interface RunningLeader {
  /** For tests. */
  readonly parts: LeaderModules;
  /** One-time link for creating the console's first administrator; undefined if there are users. Secret. */
  readonly firstRunUrl?: string | undefined;
  /** The listen addresses with the actual ports, host:port. */
  readonly addresses: { readonly http: string; readonly grpc: string; readonly gossip: string };
  /** The administrator's credentials for the `shoal` command. */
  readonly credentialsFile: string;
  /** Reads the license file and the console's certificate again now. Never rejects. */
  reload(): Promise<void>;
}

/** A running controller. `parts` throws unless it leads. */
export interface RunningController extends RunningLeader {
  readonly config: ControllerConfig;
  readonly cluster: { readonly id: string; readonly name: string };
  readonly isLeading: boolean;
  /** Absent with the embedded store. */
  readonly roster?: Roster;
  /** On etcd: resolves when it is stopped, and rejects when it stops by itself, for example after its removal. */
  readonly ended?: Promise<void>;
  /** Stops gracefully: first the servers, then the state. Safe to call twice. */
  stop(): Promise<void>;
}

/** Opens everything that lasts for one term, and serves it on both ports until `stops` is stopped. */
export async function startLeader(
  modules: ProcessModules,
  leadership: Leadership,
  stops: ShutdownStack,
): Promise<RunningLeader> {
  const { servers } = modules;
  const context = await openLeaderContext(modules, leadership, stops);
  const api = await openFeatures(modules, context, stops);
  const { parts } = api;
  const grpc = await openGrpcServer(api, servers, leadership);
  stops.add('grpc', () => grpc.stop());
  await parts.takeover.start(grpc.address);
  parts.commandAddresses.listening(grpc.address);
  const credentialsFile = await parts.adminCredentials.keep();
  const http = await openHttpServer(api, servers);
  stops.add('http', () => http.close());
  await api.serve();
  stops.add('followers of events', () => parts.timeline.endFollowers());
  const addresses = { ...servers.addresses, gossip: parts.membership.address };
  const reload = (): Promise<void> => parts.consoleCertificate.reload().then(() => parts.license.reload());
  return { parts, addresses, credentialsFile, reload, firstRunUrl: http.firstRunUrl };
}

/** Serves console and API on the HTTP port, until it is closed. */
async function openHttpServer(
  { parts, dispatcher, metrics, addRoutes }: LeaderApi,
  servers: Servers,
): Promise<ApiServer> {
  const { config } = parts;
  parts.consoleAddress.listensOn(parseAddress(servers.addresses.http).port);
  const consoleDir = consoleDirectory();
  const server = await createApiServer({
    ...parts,
    dispatcher,
    metrics,
    addRoutes,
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
