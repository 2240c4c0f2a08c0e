import type { TrafficWindow } from './window.js';

/** Any extension except those of pages. */
const fileExtension = /\.(?!(?:html?|php|aspx?|jsp|do)$)[a-z][a-z0-9]{1,10}$/i;
/** Next, Nuxt, SvelteKit, Astro and WebJars. */
const buildFolder = /\/(?:_next\/(?:static|data)|_nuxt|_app\/immutable|_astro|webjars)\//;
/** Spring's fixed version. Above other files than scripts and styles, it may be that of an API. */
const versionFolder = /\/(?:[0-9a-f]{7,40}|v?\d[\d.]*)\//;
/** Hexadecimal (webpack, Django, Spring, Rails), or eight characters that aren't a word (Vite, esbuild). */
const contentHash = /(?<=[-./_])(?:[0-9a-f]{8,64}|(?![a-z-]{8})[\w-]{8})(?=(?:\.\w{1,11}){1,3}$)/;
/** In Vite's folder, a hash that happens to look like a word. */
const viteName = /\/assets\/[^/]*-[a-z-]{8}\.\w+$/;
/** Anything can be in a log, so longer paths aren't searched. */
const longestPath = 500;

/** Whether the name of this file changes with its content, so that a new release no longer has it. */
export function isHashedFile(target: string): boolean {
  if (target.length > longestPath || !target.includes('.')) return false;
  const [path = ''] = target.split('?', 1);
  if (!fileExtension.test(path)) return false;
  if (buildFolder.test(path) || (/\.(?:m?js|css)$/.test(path) && versionFolder.test(path))) return true;
  // `/orders/20240117.json` has an ID, not a hash.
  const isRecord = /\/[^./-]*\.(?:json|xml|pdf|csv|txt|zip)$/.test(path);
  return !isRecord && (contentHash.test(path) || viteName.test(path));
}

/** What the versions of a hashed file have in common. */
export function withoutHash(path: string): string {
  return path.replace(/\?.*/, '').replace(contentHash, '');
}

/** Whether a route's name stands for files. */
export function isFileRoute(name: string): boolean {
  return name.endsWith('{file}') || fileExtension.test(name);
}

/**
 * A backend's own requests without its 404s for files. Its load balancer looks for those at other backends, so only
 * its log shows what the client got.
 */
export function withoutMissingFiles({ routes = [], ...window }: TrafficWindow): TrafficWindow {
  return {
    ...window,
    missingFiles: 0,
    routes: routes.map((one) => (one.status === 404 && isFileRoute(one.name) ? { ...one, refused: 0 } : one)),
  };
}
