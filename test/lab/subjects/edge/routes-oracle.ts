import { posix } from 'node:path';
import { type Head, headerOf } from './routes-demo.js';
import { clients, forged, type Generated } from './routes-requests.js';

// Who may reach what in routes-differential.test.ts, written down a second time. It must use nothing of Shoal.

const decode = (path: string): string =>
  path.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
const resolve = (path: string): string => posix.normalize(path);

/** How backends read the path of a request. */
const readers: Readonly<Record<string, (path: string) => string>> = {
  'as sent': (path) => path,
  decoded: decode,
  'decoded and resolved': (path) => resolve(decode(path)),
  'doubly decoded': (path) => resolve(decode(decode(path))),
  'WHATWG URL': (path) => URL.parse(`http://backend${path}`)?.pathname ?? path,
  'WHATWG URL with a base': (path) => URL.parse(path, 'http://backend')?.pathname ?? path,
  'case-insensitive': (path) => resolve(decode(path).replaceAll('\\', '/')).toLowerCase(),
  trimmed: (path) => resolve(resolve(decode(path)).replace(/[.\t-\r ]+(?=\/|$)/g, '')),
  Tomcat: (path) => resolve(decode(path.replace(/;[^/]*/g, ''))),
};

const isBelow = (path: string, top: string): boolean => `${path}/`.startsWith(`${top}/`);

function mayGet(backend: string, path: string, request: Generated): boolean {
  const { hasPassword, hasSession, hasCertificate = false, client } = request;
  const isOffice = client.endsWith(`.${clients.office}`);
  if (backend === 'vault') return hasPassword && isOffice;
  if (backend === 'private')
    return (
      !client.endsWith(`.${clients.denied}`) &&
      (hasPassword || path === '/status' || isBelow(path, '/assets'))
    );
  if (backend === 'members')
    return isBelow(path, '/open') || (hasSession && (hasCertificate || !isBelow(path, '/robots')));
  if (backend !== 'shared') return true;
  if (isBelow(path, '/admin')) return hasPassword || isBelow(path, '/admin/help');
  if (isBelow(path, '/internal/metrics')) return isOffice;
  return path !== '/report.csv' || hasSession;
}

/** What is wrong with a request that has arrived at a backend; undefined: nothing. */
export function breachOf(backend: string, arrived: Head, request: Generated): string | undefined {
  const header = arrived.headers.find(([, value]) => value.includes(forged));
  if (header !== undefined) return `${backend} got the client's ${header[0]}`;
  const host = headerOf(arrived, 'host') ?? '';
  const isOpen = ['plain', 'app', 'docs'].includes(backend);
  if (isOpen && /^(?:(?:[\w-]+\.)*shop|members)\.example\.?(?::\d*)?$/i.test(host))
    return `${backend} got a protected host name`;
  const [path = ''] = targetOf(arrived).split('?');
  const reader = Object.entries(readers).find(([, read]) => !mayGet(backend, read(path), request));
  return reader && `${backend} got a protected path, read as: ${reader[0]}`;
}

/** The path and query of a request, also if it has an absolute URL. */
export function targetOf({ line }: Head): string {
  return line.replace(/^\S+ (?:https?:\/\/[^/?]*)?| HTTP\/1\.[01]$/gi, '');
}
