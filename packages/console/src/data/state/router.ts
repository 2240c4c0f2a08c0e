import { logViewPath } from '@shoal/common/log-search';
import { createStore, type Store } from './store.js';

/** The current address. */
export interface Location {
  readonly path: string;
  readonly query: URLSearchParams;
  /** It was reached with Back or Forward. */
  readonly isFromHistory?: boolean;
}

const read = (): Location => ({
  path: window.location.pathname,
  query: new URLSearchParams(window.location.search),
});

export const location: Store<Location> = createStore(read());

/** Opens another page of the console. */
export function navigate(to: string, options: { replace?: boolean; keepScroll?: boolean } = {}): void {
  if (options.replace) window.history.replaceState(null, '', to);
  else window.history.pushState(null, '', to);
  location.set(read());
  if (!options.keepScroll) window.scrollTo(0, 0);
}

/** Changes a parameter of the current address. An empty value removes it. */
export function setParameter(name: string, value: string): void {
  const query = new URLSearchParams(window.location.search);
  if (value === '') query.delete(name);
  else query.set(name, value);
  const search = query.size === 0 ? '' : `?${query}`;
  window.history.replaceState(null, '', `${window.location.pathname}${search}`);
  location.set(read());
}

window.addEventListener('popstate', () => location.set({ ...read(), isFromHistory: true }));

/**
 * The decoded parameters of `path` if it matches `pattern`, for example `/nodes/:name`. Otherwise undefined.
 */
export function matchPath(pattern: string, path: string): Readonly<Record<string, string>> | undefined {
  const wanted = pattern.split('/');
  const found = path.replace(/\/$/, '').split('/');
  if (wanted.length !== found.length) return undefined;
  const params: Record<string, string> = {};
  for (const [index, segment] of wanted.entries()) {
    const value = found[index] ?? '';
    if (segment.startsWith(':')) {
      try {
        params[segment.slice(1)] = decodeURIComponent(value);
      } catch {
        return undefined;
      }
    } else if (segment !== value) return undefined;
  }
  return params;
}

/**
 * Encodes a name for an address. The controller treats a path that ends like a file name as a file, so dots
 * are encoded too.
 */
const segment = (name: string) => encodeURIComponent(name).replaceAll('.', '%2E');

/** The address of a node's page. */
export function nodePath(name: string): string {
  return `/nodes/${segment(name)}`;
}

/** The address of a service's page. */
export function servicePath(name: string): string {
  return `/services/${segment(name)}`;
}

/** The address of the log lines of a service, on one node or on all. */
export function logsPath(service: string, node = ''): string {
  return logViewPath({ service, node });
}

/** The address of a blueprint's page. `name` may include the version. */
export function blueprintPath(name: string): string {
  return `/blueprints/${segment(name)}`;
}

/** The address of a certificate's page. */
export function certificatePath(name: string): string {
  return `/certificates/${segment(name)}`;
}
