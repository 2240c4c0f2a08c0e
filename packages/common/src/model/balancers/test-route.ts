import { isIP } from 'node:net';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { listed } from '../../base/text/listed.js';
import { originOf } from '../blueprint/kind.js';
import { schemaAt } from '../blueprint/schema-places.js';
import type { TestedRoute } from '../routing/route-views.js';
import { hasReference, hostName, siteFor } from '../routing/sites.js';
import { readPath } from '../routing/spellings.js';
import { hasSharedCertificate, type TracedRequest, traceRequest } from '../routing/trace-request.js';
import type { Balancer } from './balancers.js';

/** A request as a person describes it. */
export interface RouteQuery {
  readonly url: string;
  /** Default GET. */
  readonly method?: string;
  /** `Name: value`. */
  readonly headers?: readonly string[];
  readonly client?: string;
}

/**
 * What the load balancers on the URL's port would do with a request. If some have a virtual host for it, only those.
 * @throws ShoalError `route-request-invalid`, `route-balancer-missing`
 */
export function testRoute(balancers: readonly Balancer[], query: RouteQuery): TestedRoute[] {
  const { request, port } = parseQuestion(query);
  const wanted = `${request.isSecure ? 'HTTPS' : 'HTTP'} on port ${port}`;
  const listening = balancers.filter((balancer) => portsOf(balancer).includes(wanted));
  if (listening.length === 0) {
    const known = new Set(balancers.map((one) => `${one.service} serves ${portsOf(one).join(' and ')}`));
    throw new ShoalError('route-balancer-missing', `No load balancer serves ${wanted}`, {
      hint:
        known.size === 0
          ? 'Found no service with the blueprint haproxy or nginx-lb. See: shoal service ls'
          : `Check the URL's scheme and port: ${listed([...known], 5, '; ')}.`,
    });
  }
  const name = hostName(request.headers.get('host') ?? '');
  const naming = listening.filter(({ params }) => siteFor(params.sites ?? [], name));
  const results = new Map<string, TestedRoute>();
  for (const balancer of naming.length > 0 ? naming : listening) {
    const { service, blueprint, params, nodes } = balancer;
    const found = { ...traceRequest(params, request), notes: notesOf(balancer, request) };
    const key = JSON.stringify([service, found]);
    const all = [...(results.get(key)?.nodes ?? []), ...nodes].sort();
    results.set(key, { service, blueprint: `${blueprint.name}@${blueprint.version}`, nodes: all, ...found });
  }
  return [...results.values()];
}

/** `new URL` would normalize the host and the path. */
function parseQuestion({ url, method = 'GET', headers = [], client }: RouteQuery): {
  readonly request: TracedRequest;
  readonly port: number;
} {
  const invalid = (message: string) => new ShoalError('route-request-invalid', message);
  const [, scheme, host = '', rest = ''] = /^(https?):\/\/([^/?#]+)(.*)$/is.exec(url) ?? [];
  if (scheme === undefined) throw invalid('Expected a URL such as https://shop.example/cart');
  if (/[^!-~]/.test(url))
    throw invalid(
      'The URL has a space or a character outside ASCII. Write it as a client sends it, such as %20',
    );
  if (host.includes('@')) throw invalid('The URL has a user name. Leave it out: passwords are never checked');
  if (client !== undefined && isIP(client) === 0)
    throw invalid(`Expected an IP address as client, found "${client}"`);
  const given = headers.map((line, index): [string, string] => {
    const [, name, value = ''] = /^([\w-]+):(.*)$/.exec(line) ?? [];
    if (name === undefined) throw invalid(`Header ${index + 1}: expected "Name: value" on one line`);
    return [name.toLowerCase(), value.trim()];
  });
  const isSecure = scheme.toLowerCase() === 'https';
  const target = rest.startsWith('/') ? rest : `/${rest}`;
  return {
    request: {
      isSecure,
      method: method.toUpperCase(),
      target,
      headers: new Map([['host', host], ...given]),
      client,
    },
    port: Number(/:(\d+)$/.exec(host)?.[1] ?? (isSecure ? 443 : 80)),
  };
}

function portsOf({ params }: Balancer): string[] {
  const hasTls = hasSharedCertificate(params) || params.sites?.some(({ tls }) => tls);
  return [`HTTP on port ${params.listenPort}`, ...(hasTls ? [`HTTPS on port ${params.tlsPort}`] : [])];
}

function hasUnknownMatch({ sites = [], paths = [] }: Balancer['params']): boolean {
  const routes = sites.flatMap((site) => site.routes ?? []);
  return [
    ...sites.flatMap(({ hosts }) => hosts),
    ...[...routes, ...paths].flatMap(({ path }) => path ?? []),
    ...routes.flatMap(({ headers = {} }) => Object.values(headers)),
  ].some(hasReference);
}

function notesOf({ blueprint, params }: Balancer, { target, headers }: TracedRequest): string[] {
  const [path = ''] = target.split('?');
  const { name, version, parameters, adapter = originOf(blueprint)?.adapter } = blueprint;
  const isHaproxy = adapter === 'haproxy';
  // A copy may have any version. Paths are normalized since the one that brought access rules.
  const isOld = adapter !== undefined && schemaAt(parameters['sites'], [0, 'passwords']) === undefined;
  const notes = [
    isOld &&
      `${name}@${version} treats percent-encoding, dot segments and repeated slashes differently. This is the result for 1.5.0`,
    Boolean(params.extraConfig) && "extraConfig isn't considered, and may change the result",
    hasUnknownMatch(params) &&
      "Host names and routes that contain a secret or another reference aren't considered",
    target.includes('#') &&
      'Browsers don\'t send "#" and what follows it. Without access rules, nginx-lb ignores it',
    isHaproxy &&
      !params.sites?.length &&
      !params.paths?.length &&
      readPath(path) !== path &&
      'Without sites or paths, haproxy neither checks nor decodes the path',
    isHaproxy &&
      path.split(/(?:\.|%2e){2}/i).length > 9 &&
      'haproxy answers 400 to more than 8 levels of ".."',
    [...headers.keys()].some((header) => /^x-(forwarded-(for|proto)|real-ip)$/.test(header)) &&
      "Headers from trusted proxies aren't considered. Give the client's own address and scheme instead",
  ];
  return notes.filter((note) => note !== false);
}
