import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import staticFiles from '@fastify/static';
import { installedFiles, isCheckout, ShoalError } from '@shoal/common';
import type { FastifyInstance } from 'fastify';
import { noSuchRoute } from './operation-routes.js';

/**
 * Headers of all responses: no content from other sites, no framing, no referrer (which could contain the
 * first-run link).
 */
export const securityHeaders: Readonly<Record<string, string>> = {
  'content-security-policy':
    "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

/**
 * Serves the built console from `dir`. Addresses that are neither a file nor part of the API return
 * `index.html`, whose script shows the page. If the console isn't installed, they return an error that says
 * so.
 */
export async function addConsoleFiles(app: FastifyInstance, dir: string | undefined): Promise<void> {
  const installed = dir !== undefined && existsSync(join(dir, 'index.html'));
  if (installed) {
    await app.register(staticFiles, {
      root: dir,
      index: ['index.html'],
      // Files built by Vite have a hash in their names, except index.html and public files.
      cacheControl: false,
      setHeaders: (reply, path) => {
        const hashed = path.startsWith(join(dir, 'assets/'));
        reply.header('cache-control', hashed ? 'public, max-age=31536000, immutable' : 'no-cache');
      },
    });
  }
  app.setNotFoundHandler(async (request, reply) => {
    const [path = ''] = request.url.split('?');
    // The address of a page can look like a file, because nodes are named like hosts.
    const isPage =
      (request.method === 'GET' || request.method === 'HEAD') && !/^\/(api|assets|manual)(\/|$)/.test(path);
    if (isPage && installed) return reply.sendFile('index.html');
    if (!isPage) throw noSuchRoute(request);
    throw new ShoalError('console-not-installed', 'The console is not installed', {
      hint: 'Install the package shoal-controller. In a checkout, run: npm run build',
    });
  });
}

/** Directory of the built console, in the checkout or the installed package; undefined if there is none. */
export function consoleDirectory(): string | undefined {
  const directory = isCheckout
    ? fileURLToPath(new URL('../../../../console/dist', import.meta.url))
    : join(installedFiles(), 'console');
  return existsSync(join(directory, 'index.html')) ? directory : undefined;
}
