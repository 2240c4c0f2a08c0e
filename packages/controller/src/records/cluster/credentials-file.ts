import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type CertificateAuthority, writeFileAtomic } from '@shoal/common';

/** Credentials of the `shoal` command for this controller. */
export interface AdminCredentials {
  /** host:port of the controller's gRPC. */
  readonly server: string;
  /** Addresses to try if `server` doesn't answer. */
  readonly otherServers?: readonly string[];
  /** The addresses of each other controller of the cluster. Absent if there is only one. */
  readonly otherControllers?: readonly (readonly string[])[];
  /** The certificate's generation. Absent: 0. */
  readonly generation?: number;
  /** The host's name, and the address for commands there. Absent if that is `server`. */
  readonly local?: { readonly host: string; readonly server: string };
  readonly clusterId: string;
  readonly caPem: string;
  readonly certificatePem: string;
  /** A secret. */
  readonly keyPem: string;
}

const dayMs = 86_400_000;

/** The file's name in the data directory. */
export const credentialsFile = 'admin-credentials.json';

/** Undefined if the file is missing or incomplete. */
export async function readCredentials(path: string): Promise<AdminCredentials | undefined> {
  try {
    return JSON.parse(await readFile(path, 'utf8')) as AdminCredentials;
  } catch {
    // Missing or incomplete: it is written again.
    return undefined;
  }
}

function isGood(
  present: AdminCredentials,
  wanted: Omit<AdminCredentials, 'certificatePem' | 'keyPem'>,
  ttlMs: number,
  now: number,
): boolean {
  if (
    present.server !== wanted.server ||
    JSON.stringify(present.local) !== JSON.stringify(wanted.local) ||
    String(present.otherServers) !== String(wanted.otherServers) ||
    String(present.otherControllers) !== String(wanted.otherControllers) ||
    present.generation !== wanted.generation ||
    present.clusterId !== wanted.clusterId ||
    present.caPem !== wanted.caPem
  )
    return false;
  try {
    return Date.parse(new X509Certificate(present.certificatePem).validTo) - now > ttlMs / 3;
  } catch {
    return false;
  }
}

/**
 * Maintains `<dataDir>/admin-credentials.json` (mode 0600) with the administrator's client certificate for
 * the `shoal` command. It is written at the first start, when addresses or generation change, and after two
 * thirds of the certificate's lifetime. Returns the path.
 */
export async function keepCredentialsFile(options: {
  dataDir: string;
  server: string;
  otherServers?: readonly string[];
  otherControllers?: AdminCredentials['otherControllers'];
  generation?: number;
  /** Default: `server`. */
  localServer?: string;
  clusterId: string;
  authority: CertificateAuthority;
  ttlMs: number;
  now: number;
}): Promise<string> {
  const { dataDir, server, localServer = server, clusterId, authority, ttlMs, now } = options;
  const path = join(dataDir, credentialsFile);
  const local = localServer === server ? {} : { local: { host: hostname(), server: localServer } };
  const { otherServers = [], otherControllers, generation = 0 } = options;
  const wanted = {
    server,
    ...(otherServers.length === 0 ? {} : { otherServers }),
    ...(otherControllers && { otherControllers }),
    ...(generation === 0 ? {} : { generation }),
    ...local,
    clusterId,
    caPem: authority.certificatePem,
  };
  const present = await readCredentials(path);
  if (present !== undefined && isGood(present, wanted, ttlMs, now)) return path;
  const issued = await authority.issueOperator({
    clusterId,
    name: 'admin',
    role: 'admin',
    generation,
    days: ttlMs / dayMs,
    now,
  });
  const credentials: AdminCredentials = {
    ...wanted,
    certificatePem: issued.certificatePem,
    keyPem: issued.keyPem,
  };
  await writeFileAtomic(path, `${JSON.stringify(credentials, null, 2)}\n`, { mode: 0o600 });
  return path;
}
