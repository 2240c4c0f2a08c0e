import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { request } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { connect } from 'node:tls';
import { type LocalProxy, proxyDirectory } from '../proxy/local-proxy.js';
import { NotTried } from './not-tried.js';

/** The codes of SSLRequest and GSSENCRequest. */
const encryptionRequests = [80877103, 80877104];
const connectMs = 5000;

/**
 * Stands in for a local proxy at the Unix socket `path`, but leads to the sealed copy of its database. `failed`: a connection
 * didn't get there. Throws NotTried.
 */
export async function linkDatabase(
  { service, unit, checkPort, tls }: LocalProxy,
  token: string,
  path: string,
  failed: () => void,
): Promise<Server> {
  const members = await readFile(`${proxyDirectory(unit)}/members`, 'utf8');
  const hosts = members.match(/^[^[\s]+/gm) ?? [];
  const host = await Promise.any(
    hosts.map(async (one) => (await openTunnel(one, checkPort, token)).destroy() && one),
  ).catch(() => {
    throw new NotTried(`this node can't reach the copy of ${service}`);
  });
  const ca = tls && (await readFile(`${proxyDirectory(unit)}/ca.pem`));
  const serve = async (client: Socket): Promise<void> => {
    const tunnel = await openTunnel(host, checkPort, token);
    tunnel.on('error', () => {});
    client.on('close', () => tunnel.destroy());
    const server = tls && ca ? await encrypt(client, tunnel, { ca, servername: tls.serverName }) : tunnel;
    pipeline(client, server, client, () => {});
  };
  const listener = createServer((client) => {
    client.on('error', () => {});
    serve(client).catch(() => {
      failed();
      client.destroy();
    });
  });
  await once(listener.listen(path), 'listening');
  return listener;
}

async function openTunnel(host: string, port: number, token: string): Promise<Socket> {
  const asked = request({ host, port, method: 'CONNECT', path: `/copy/${token}`, agent: false }).end();
  const timer = setTimeout(() => asked.destroy(new Error('no answer')), connectMs);
  const [{ statusCode }, socket] = await once(asked, 'connect').finally(() => clearTimeout(timer));
  if (statusCode === 200) return socket.setNoDelay();
  socket.destroy();
  throw new Error(`status ${statusCode}`);
}

/** Does what the proxy does for a client that sends plain text, up to the server's first message. */
export async function encrypt(
  client: Duplex,
  tunnel: Duplex,
  trust: { readonly ca: Buffer | string; readonly servername: string },
): Promise<Duplex> {
  let startup = await readMessage(client, 0);
  for (; encryptionRequests.includes(startup.readInt32BE(4)); startup = await readMessage(client, 0))
    client.write('N');
  tunnel.write(Buffer.from('0000000804d2162f', 'hex'));
  await read(tunnel, 1);
  const server = connect({ socket: tunnel, ...trust });
  await once(server, 'secureConnect');
  server.on('error', () => client.destroy());
  server.write(startup);
  let answer = await readMessage(server, 1);
  // NegotiateProtocolVersion may come first.
  for (; answer.toString('latin1', 0, 1) === 'v'; answer = await readMessage(server, 1)) client.write(answer);
  // libpq gives up if it is offered channel binding without TLS.
  const offer = Buffer.from(answer.toString('latin1').replace('SCRAM-SHA-256-PLUS\0', ''), 'latin1');
  offer.writeInt32BE(offer.length - 1, 1);
  client.write(offer);
  return server;
}

/** A message of PostgreSQL's protocol. `at`: the offset of its length, which counts itself. */
async function readMessage(stream: Duplex, at: number): Promise<Buffer> {
  const head = await read(stream, at + 4);
  return Buffer.concat([head, await read(stream, head.readInt32BE(at) - 4)]);
}

async function read(stream: Duplex, bytes: number): Promise<Buffer> {
  const signal = AbortSignal.timeout(60_000);
  for (;;) {
    const data = stream.read(bytes);
    if (data !== null) return data;
    await once(stream, 'readable', { signal });
  }
}
