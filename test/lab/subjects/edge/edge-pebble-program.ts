// Runs pebble where this process runs: `node edge-pebble-program.js ADDRESS NAMES`, with NAMES as JSON (host name →
// addresses). It asks for HTTP-01 answers on port 80. Prints a line of JSON, and ends when its input ends.
import { once } from 'node:events';
import { startPebble } from '@shoal/controller/testing/pebble';

const [host = '', names = '{}'] = process.argv.slice(2);
const ends: (() => Promise<void>)[] = [];
const pebble = await startPebble({ teardown: (end) => ends.push(end) }, { host, httpPort: 80 });
for (const [name, addresses] of Object.entries(JSON.parse(names) as Record<string, string[]>))
  await pebble.dns('add-a', { host: name, addresses });
console.log(
  JSON.stringify({ directory: pebble.directory, directoryCa: pebble.directoryCa, root: pebble.root }),
);
await once(process.stdin.resume(), 'end');
for (const end of ends) await end();
