import { readFile } from 'node:fs/promises';
import { proxyPort } from '@shoal/common';
import { execLine } from '../container/exec-line.js';
import { longestSeconds } from './sealed-unit.js';

/** It opens the entrance last, so that one shows that all is ready. */
const relay = `const net = require('node:net');
const [directory, entrance, port, ...proxies] = process.argv.slice(1);
const forward = (to, from) =>
  new Promise((listening) =>
    net
      .createServer({ allowHalfOpen: true, noDelay: true }, (client) =>
        require('node:stream').pipeline(client, net.connect({ ...to, allowHalfOpen: true }), client, () => {}),
      )
      .listen(from, listening),
  );
Promise.all(proxies.map((host) => forward({ path: directory + '/' + host }, { host, port: ${proxyPort} }))).then(() =>
  forward({ host: '127.0.0.1', port }, { path: entrance }),
);`;

/** The only ways into and out of a sealed program's network. */
export interface Relay {
  /** A Unix socket that leads to `port`. */
  readonly entrance: string;
  readonly port: number;
  /** The addresses of local proxies. Each leads to the Unix socket of that name in `directory`. */
  readonly proxies: readonly string[];
  readonly directory: string;
}

/** A unit that holds a network with nothing but loopback. */
export function relayUnit({ entrance, port, proxies, directory }: Relay): string {
  // Those of a container with its own network aren't loopback addresses.
  const routes = proxies.flatMap((host) =>
    host.startsWith('127.') ? [] : `ExecStartPre=ip route add local ${host} dev lo\n`,
  );
  return `[Unit]
Description=Network of a sealed copy (Shoal)
CollectMode=inactive-or-failed

[Service]
Type=exec
PrivateNetwork=yes
RuntimeMaxSec=${longestSeconds}
${routes.join('')}ExecStart=${execLine([process.execPath, '-e', relay, directory, entrance, `${port}`, ...proxies])}
`;
}

/** Hosts without IPv6 lack some of the tables. */
async function tablesOf(pid: number, ...names: string[]): Promise<string> {
  const texts = names.map((name) => readFile(`/proc/${pid}/net/${name}`, 'utf8').catch(() => ''));
  return (await Promise.all(texts)).join('');
}

/** Whether a port is open in a process's network. To try it would count as `reachedOut`. */
export async function isListening(pid: number, port: number): Promise<boolean> {
  const hex = port.toString(16).toUpperCase().padStart(4, '0');
  return new RegExp(`:${hex} 0+:0000 0A `).test(await tablesOf(pid, 'tcp', 'tcp6'));
}

/** Whether anything in a process's network has tried an address that isn't there, such as a name server's. */
export async function reachedOut(pid: number): Promise<boolean> {
  return failedAttempts(await tablesOf(pid, 'snmp', 'snmp6')) > 0;
}

/** From the text of /proc/net/snmp, which has rows of names and of values, and of snmp6, which has pairs. */
export function failedAttempts(tables: string): number {
  const rows = tables.split('\n').map((line) => line.split(/\s+/));
  const counts = rows.flatMap((names, row) =>
    names.flatMap((name, column) => {
      if (/^(Ip6OutNoRoutes|Udp6NoPorts)$/.test(name)) return Number(names[1]);
      return /^(OutNoRoutes|AttemptFails|NoPorts)$/.test(name) ? Number(rows[row + 1]?.[column]) : [];
    }),
  );
  return counts.reduce((sum, count) => sum + count, 0);
}
