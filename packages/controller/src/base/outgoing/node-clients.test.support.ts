// A program: `node FILE PORT URL...` is a proxy on that port, and requests each URL with the clients of Node.js and with
// Shoal's. It prints as JSON which URLs each of them has sent to the proxy. Run it only in a network of its own.
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { get as getSecure } from 'node:https';
import { send } from './send.js';

const [port, ...urls] = process.argv.slice(2);
let connections = 0;
const proxy = createServer((_request, response) => response.writeHead(403, { connection: 'close' }).end())
  .on('connect', (_request, socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'))
  .on('connection', () => (connections += 1));
await once(proxy.listen(Number(port), '127.0.0.1'), 'listening');

async function proxiedBy(client: (url: string) => Promise<unknown>): Promise<string[]> {
  const proxied: string[] = [];
  for (const url of urls) {
    connections = 0;
    await client(url).catch(() => undefined);
    if (connections > 0) proxied.push(url);
  }
  return proxied;
}

const node = {
  fetch: await proxiedBy(fetch),
  https: await proxiedBy(async (url) => once((url.startsWith('https') ? getSecure : get)(url), 'response')),
};
const shoal = {
  fetch: await proxiedBy((url) => send(url, { proxy: undefined, variables: 'like-fetch' })),
  https: await proxiedBy((url) => send(url, { proxy: undefined, variables: 'like-https' })),
};
process.stdout.write(JSON.stringify({ node, shoal }), () => process.exit());
