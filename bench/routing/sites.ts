import { fileURLToPath } from 'node:url';
import type { Params } from '@shoal/common';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const lab = (await import(
  `${root}test/dist/lab/subjects/edge/edge-routes.js`
)) as typeof import('../../test/lab/subjects/edge/edge-routes.js');

/** The backends' ports. */
export const ports: typeof lab.ports = lab.ports;
/** The load balancers' port for HTTP. */
export const listenPort = 18510;
/** The load balancers' port for the TCP service. */
export const tcpPort = 18511;
/** The load balancers' port for HTTPS. */
export const tlsPort = 18512;
/** The services that each backend runs. */
export const services: readonly string[] = ['shop', 'blog', 'docs', 'app'];

/** What a load balancer must do: the ten sites of the lab, and perhaps more. */
export interface Job {
  /** The load balancer's own address. */
  readonly address: string;
  /** The nodes that run the services. */
  readonly nodes: readonly string[];
  /** The server outside the cluster. */
  readonly outside: string;
  /** Further web applications, each with the host name NAME.example and its own backend. */
  readonly more: readonly string[];
  /** A file with a certificate and its key. Default: no HTTPS. */
  readonly pem?: string;
}

/** A request of the load, and what its answer must match: status and headers on one line, then location or body. */
export interface Probe {
  readonly host: string;
  readonly path: string;
  readonly expect: RegExp;
  readonly headers?: Readonly<Record<string, string>>;
  /** Default: `listenPort`. */
  readonly port?: number;
  /** The client's address. Only for single requests. */
  readonly from?: string;
}

/** The routing parameters of the blueprints for a job. */
export function paramsOf({ outside, more, pem }: Job): Params {
  const { backends, sites, tcp } = lab.routing(0, outside);
  const further = more.map((name) => [name, { service: 'shop', port: ports.web }]);
  return {
    backends: { ...backends, ...Object.fromEntries(further) },
    sites: [
      ...sites.map((site) => ({ ...site, ...(pem && { tls: pem, tlsRedirect: false }) })),
      ...more.map((name) => ({ hosts: [`${name}.example`], backend: name })),
    ],
    tcp: tcp.map((entry) => ({ ...entry, listenPort: tcpPort })),
    listenPort,
    tlsPort,
    listenOn: 'node',
    // The one client stands for many that are within their limits.
    protection: {
      client: { requestsPerSecond: 100_000, burst: 100_000 },
      network: { requestsPerSecond: 100_000, burst: 100_000 },
    },
  };
}

/** One request for each route that serves HTTP/1.1. Backends answer with their port and the forwarded host. */
export function probesOf(more: readonly string[]): Probe[] {
  const served = (name: string, port: number, path = '/'): Probe => ({
    host: `${name}.example`,
    path,
    expect: new RegExp(`^${port} ${name}.example$`, 'm'),
  });
  return [
    ...['shop', 'blog', 'docs', 'canary', ...more].map((name) => served(name, ports.web, '/app/page?id=1')),
    served('login', ports.identity, '/identity/account'),
    served('chat', ports.chat[0]),
    served('legacy', ports.legacy[0]),
    { host: 'login.example', path: '/', expect: /^\/identity$/m },
    { host: 'www.example', path: '/news', expect: /^https:\/\/shop.example\/news$/m },
  ];
}
