import type { ShutdownStack } from '@shoal/common';
import type { Leadership } from './base/roster/leadership.js';
import { type LeaderModules, openFeatures } from './leader-features.js';
import { openGrpcServer } from './leader-grpc.js';
import { openHttpServer } from './open-http-server.js';
import type { ProcessModules } from './process-modules.js';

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

/** Opens the core and serves it, until `stops` is stopped. */
export async function startLeader(
  modules: ProcessModules,
  leadership: Leadership,
  stops: ShutdownStack,
): Promise<RunningLeader> {
  const { servers } = modules;
  const api = await openFeatures(modules, leadership, stops);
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
