import { join } from 'node:path';
import type { ShutdownStack } from '@shoal/common';
import type { Roster } from './base/roster/roster.js';
import type { Store } from './base/store/store.js';
import { UploadReplicas } from './changes/uploads/replicas.js';
import { UploadFiles } from './changes/uploads/upload-files.js';
import type { StartContext } from './config.js';
import { type Exports, openExports } from './observe/export/exports.js';
import { type History, openHistory } from './observe/history/history.js';
import { openServers, type Servers } from './process-ports.js';
import type { ClusterIdentity } from './records/cluster/cluster-identity.js';
import { hostsOf, ServerCertificate } from './records/cluster/server-certificate.js';
import type { SharedControllers } from './serve/status/controllers.js';

/** The cluster in its store. */
export interface StoredCluster {
  /** For reading. Changes need a `Leadership`. */
  readonly store: Store;
  readonly cluster: ClusterIdentity;
  /** Undefined with the embedded store. */
  readonly roster?: Roster | undefined;
  /** Reads the id of etcd's own cluster. */
  readonly etcdId?: (() => Promise<number>) | undefined;
  readonly etcdHealth?: SharedControllers['etcdHealth'];
}

/** What lives as long as the process, whether it leads or not. */
export interface ProcessModules extends StartContext, StoredCluster {
  readonly servers: Servers;
  readonly serverCertificate: ServerCertificate;
  readonly history: History;
  readonly exports: Exports;
  readonly uploadReplicas: UploadReplicas;
  /** Finds a node's site. It is set once the core is open. */
  readonly sites: { of: (node: string) => string | undefined };
}

/** Opens the parts that every controller needs. */
export async function openProcessModules(
  base: StartContext & StoredCluster,
  stops: ShutdownStack,
): Promise<ProcessModules> {
  const { config, cluster, logger, now } = base;
  const { publicUrl } = config.http;
  const certificate = await ServerCertificate.issue({
    authority: cluster.authority,
    hosts: hostsOf(
      [config.grpc.listen, config.http.listen],
      [
        ...config.grpc.advertise,
        ...config.http.advertise,
        ...(publicUrl === undefined ? [] : [new URL(publicUrl).host]),
      ],
    ),
    ttlMs: config.certificateTtlMs,
    now,
    logger,
  });
  stops.add('certificate', () => certificate.stop());
  const sites: ProcessModules['sites'] = { of: () => undefined };
  const servers = await openServers({ ...base, certificate }, stops);
  const { roster } = base;
  const { peers } = servers;
  const others = roster &&
    peers && { peers, list: () => roster.members().filter(({ name }) => name !== roster.self.name) };
  const history = await openHistory({ ...base, others, siteOf: (node) => sites.of(node) }, stops);
  const exports = await openExports({ ...base, logs: history.own.logs }, stops);
  const uploadReplicas = new UploadReplicas(new UploadFiles(join(config.dataDir, 'uploads')), others);
  return { ...base, servers, serverCertificate: certificate, history, exports, uploadReplicas, sites };
}
