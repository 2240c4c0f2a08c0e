// Keeps calling gRPC servers: each variable TARGET_name has the address of one, which is reached with TLS on port 443.
// GET /results on PORT returns and resets how the calls ended. GET /missing makes it also ask for missing items.
import { createServer } from 'node:http';
import { Client, credentials, Metadata, type StatusObject, status } from '@grpc/grpc-js';

/** By server, and then by method and status, such as `Get OK`. */
export type Results = Record<string, Record<string, number>>;

let results: Results = {};
let asksForMissing = false;
const same = (message: Buffer): Buffer => message;
const missing = Metadata.fromHttp2Headers({ missing: 'yes' });

function keepCalling(name: string, address: string): void {
  const security = address.endsWith(':443')
    ? credentials.createSsl(null, null, null, { rejectUnauthorized: false })
    : credentials.createInsecure();
  const client = new Client(address, security, { 'grpc.ssl_target_name_override': 'grpc.example' });
  const call = (method: string, metadata = new Metadata()) => {
    const options = method === 'Watch' ? {} : { deadline: Date.now() + 3000 };
    return client
      .makeServerStreamRequest(`/${name}.Stock/${method}`, same, same, Buffer.alloc(0), metadata, options)
      .on('error', () => {})
      .on('status', ({ code }: StatusObject) => {
        const key = `${method} ${status[code]}`;
        results[name] = { ...results[name], [key]: (results[name]?.[key] ?? 0) + 1 };
      })
      .resume();
  };
  const watch = (): unknown => call('Watch').on('status', () => setTimeout(watch, 500));
  watch();
  watch();
  // Load balancers take turns, so a fixed order would send each method to one instance.
  setInterval(() => call(Math.random() < 0.6 ? 'Get' : 'List'), 80);
  setInterval(() => asksForMissing && call('Get', missing), 110);
}

for (const [variable, address = ''] of Object.entries(process.env))
  if (variable.startsWith('TARGET_')) keepCalling(variable.slice('TARGET_'.length), address);

createServer(({ url }, response) => {
  response.end(JSON.stringify(results));
  if (url === '/results') results = {};
  if (url === '/missing') asksForMissing = true;
}).listen(process.env['PORT']);
