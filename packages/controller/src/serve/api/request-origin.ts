import { plainText, ShoalError } from '@shoal/common';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Proxies, RequestOrigin } from '../../people/access/proxies.js';
import { type RefusalDeps, recordRefusal } from '../../records/audit/record-refusal.js';

declare module 'fastify' {
  interface FastifyInstance {
    /** `http.publicUrl` */
    readonly publicUrl: string | undefined;
  }
}

/** What is in front of the server. */
export interface OriginOptions {
  /** `http.publicUrl` */
  readonly publicUrl?: string | undefined;
  readonly proxies: Proxies;
}

/** For all routes: sets `request.ip` to the client behind trusted proxies, and refuses changes from other sites. */
export function addOriginChecks(app: FastifyInstance, options: OriginOptions & RefusalDeps): void {
  const { publicUrl, proxies } = options;
  app.decorate('publicUrl', publicUrl);
  app.addHook('onRequest', async (request) => {
    // Fastify's `trustProxy` would pass on any text in the header, also a port that differs each time.
    Object.defineProperty(request, 'ip', { value: proxies.clientOf(arrivalOf(request)) });
    try {
      refuseCrossSite(request);
    } catch (thrown) {
      await recordRefusal(request, thrown, options);
      throw thrown;
    }
  });
}

/** HSTS applies to all ports of a host, so it is sent only if the console has the standard port. */
export function transportHeaders(publicUrl: string | undefined): Record<string, string> {
  const ownsHost = publicUrl?.startsWith('https:') && new URL(publicUrl).port === '';
  return ownsHost ? { 'strict-transport-security': 'max-age=31536000' } : {};
}

/** Whether the browser uses TLS, to this server or to a proxy. Cookies must then be `Secure`. */
export function isSecure({ protocol, server, headers }: FastifyRequest): boolean {
  return [protocol, server.publicUrl, headers.origin].some((text) => text?.startsWith('https'));
}

/** How the request arrived if it came through a proxy; undefined if nothing shows that. */
export function proxiedArrival(request: FastifyRequest): RequestOrigin | undefined {
  // The redirect from a single sign-on has no origin, but always goes to the public URL.
  const { origin = request.method === 'GET' ? request.server.publicUrl : undefined, host } = request.headers;
  const arrival = arrivalOf(request);
  const isRewritten = origin !== undefined && origin !== `${request.protocol}://${host}`;
  return isRewritten || arrival.forwardedFor !== undefined ? arrival : undefined;
}

/** The text after `Authorization: Bearer`, which may be empty. Other schemes are meant for a proxy. */
export function bearerOf({ headers }: Pick<FastifyRequest, 'headers'>): string | undefined {
  return /^Bearer(?: +|$)(.*)$/i.exec(headers.authorization ?? '')?.[1];
}

function arrivalOf({ socket, headers }: FastifyRequest): RequestOrigin {
  return { peer: socket.remoteAddress ?? '', forwardedFor: headers['x-forwarded-for']?.toString() };
}

/** Changes need a header that forms can't set, and browsers must send them from the console's own pages. */
function refuseCrossSite(request: FastifyRequest): void {
  if (request.method === 'GET' || request.method === 'HEAD') return;
  if (request.routeOptions.config.csrfExempt) return;
  const { origin, 'sec-fetch-site': site, 'x-shoal-csrf': csrf, cookie } = request.headers;
  // With a cookie, the bearer token may have been added by a proxy.
  if (csrf === undefined && (bearerOf(request) === undefined || cookie?.includes('shoal_session'))) {
    throw new ShoalError('csrf-header-missing', 'The header x-shoal-csrf is missing', {
      hint: 'Send x-shoal-csrf: 1 with every POST, or use an API token.',
    });
  }
  // Pages can't set this header, and unlike Host, proxies don't change it. Browsers send it only with TLS.
  if (site === 'same-origin') return;
  if (site !== undefined && site !== 'none') {
    throw new ShoalError('cross-site-request', 'The request comes from another site');
  }
  if (origin === undefined || isOwnOrigin(origin, request)) return;
  throw new ShoalError('cross-site-request', `The request comes from another site: ${plainText(origin)}`, {
    hint: "If that is the console's address behind a proxy, set it as http.publicUrl in controller.yaml.",
  });
}

function isOwnOrigin(origin: string, { server: { publicUrl }, headers }: FastifyRequest): boolean {
  if (URL.parse(origin) === null) return false;
  const { host } = new URL(origin);
  const isPublicHost = publicUrl !== undefined && host === new URL(publicUrl).host;
  return isPublicHost ? origin === publicUrl : host === headers.host;
}
