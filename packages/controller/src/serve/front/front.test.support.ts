import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { credentials, Metadata } from '@grpc/grpc-js';
import {
  CertificateAuthority,
  controllerChannelOptions,
  fromServiceError,
  type IssuedIdentity,
  type OperationsClient,
  parseAddress,
  type ShoalError,
  ShutdownStack,
  services,
} from '@shoal/common';
import type { Test } from 'tap';
import type { Roster } from '../../base/roster/roster.js';
import { readControllerConfig } from '../../config.js';
import { logger, options } from '../../controller.test.support.js';
import { openServers, type Servers } from '../../process-ports.js';
import { ServerCertificate } from '../../records/cluster/server-certificate.js';

const now = Date.now;
export const clusterId = 'test';
export const authority: CertificateAuthority = await CertificateAuthority.create({
  clusterName: 'test',
  now: now(),
});

/** A controller's ports without handlers. */
export interface TestFront extends Servers {
  readonly url: string;
  /** Other controllers get no more answers, but their connections stay open. */
  freeze(): void;
}

/** Three of them, with a roster that the test controls. `a` leads at first. */
export interface TestFronts extends Record<'a' | 'b' | 'c', TestFront> {
  readonly dataDir: string;
  readonly members: { name: string; grpc: string[] }[];
  /** `leaderFor`: the leader according to the controller with this name. */
  elect(leaderFor: (name: string) => string | undefined, problem?: ShoalError): void;
}

async function startRelay(t: Test, to: string): Promise<{ address: string; freeze(): void }> {
  const sockets: Socket[] = [];
  let isFrozen = false;
  const relay = createServer({ noDelay: true }, (near) => {
    const far = connect({ ...parseAddress(to), noDelay: true });
    for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined));
    if (!isFrozen) near.pipe(far).pipe(near);
  });
  await once(relay.listen(0, '127.20.0.1'), 'listening');
  t.teardown(() => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  const freeze = (): void => {
    isFrozen = true;
    for (const socket of sockets) socket.unpipe();
  };
  return { address: `127.20.0.1:${(relay.address() as AddressInfo).port}`, freeze };
}

/** Opens the ports until the test ends. */
export async function startFronts(t: Test, leaderWaitMs = 60_000): Promise<TestFronts> {
  const config = await readControllerConfig(options(t.testdir({ data: {} })));
  const certificate = await ServerCertificate.issue({ authority, hosts: [], ttlMs: 3_600_000, now, logger });
  const stops = new ShutdownStack(logger);
  t.teardown(() => stops.stop());
  const members: TestFronts['members'] = [];
  const listeners = new Set<() => void>();
  let elected: Parameters<TestFronts['elect']> = [() => 'a'];
  const start = async (name: string): Promise<TestFront> => {
    const roster = {
      self: { name },
      members: () => members,
      leader: () => members.find((member) => member.name === elected[0](name)),
      storeProblem: () => elected[1],
      onChange: (listener: () => void) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    } as unknown as Roster;
    const cluster = { id: clusterId, authority };
    const servers = await openServers(
      { config, cluster, certificate, roster, logger, now, leaderWaitMs },
      stops,
    );
    const { address, freeze } = await startRelay(t, servers.addresses.grpc);
    members.push({ name, grpc: [address] });
    return { ...servers, url: `http://${servers.addresses.http}`, freeze };
  };
  const elect: TestFronts['elect'] = (...given) => {
    elected = given;
    for (const listener of listeners) listener();
  };
  return {
    a: await start('a'),
    b: await start('b'),
    c: await start('c'),
    members,
    elect,
    dataDir: config.dataDir,
  };
}

/** A client for operations that is closed with the test. */
export function clientOf(
  t: Test,
  { addresses }: Servers,
  identity?: Pick<IssuedIdentity, 'keyPem' | 'certificatePem'>,
): OperationsClient {
  const channel = credentials.createSsl(
    Buffer.from(authority.certificatePem),
    identity && Buffer.from(identity.keyPem),
    identity && Buffer.from(identity.certificatePem),
  );
  const client = new (services().Operations)(addresses.grpc, channel, controllerChannelOptions);
  t.teardown(() => client.close());
  return client;
}

/** The output of an operation, or its error. */
export function call(
  client: OperationsClient,
  operation: string,
  metadata: Metadata = new Metadata(),
): Promise<unknown> {
  return new Promise((resolve) => {
    client.Call({ operation }, metadata, (error, response) =>
      resolve(error === null ? JSON.parse(String(response?.outputJson)) : fromServiceError(error).toJSON()),
    );
  });
}

/** The address of a controller with the embedded store, whose start never ends. */
export async function startingFront(t: Test): Promise<string> {
  const config = await readControllerConfig(options(t.testdir({ data: {} })));
  const certificate = await ServerCertificate.issue({ authority, hosts: [], ttlMs: 3_600_000, now, logger });
  const stops = new ShutdownStack(logger);
  t.teardown(() => stops.stop());
  const deps = { config, cluster: { id: clusterId, authority }, certificate, logger, now, leaderWaitMs: 0 };
  return `http://${(await openServers({ ...deps, roster: undefined }, stops)).addresses.http}`;
}
