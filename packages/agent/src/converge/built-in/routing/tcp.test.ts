import { readFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { balancers, programs, serving, setMembers } from '../balancers.test.support.js';
import { certificateFile, Edge, exchange, listen } from './edge.test.support.js';

// The same TCP services on both load balancers, with the real programs.

/** Sends its name, then echoes. */
const echo = (name: string) => (socket: Socket) => {
  socket.on('error', () => {}).write(`${name}: `);
  socket.pipe(socket);
};

for (const [index, balancer] of balancers.entries()) {
  t.test(
    balancer,
    { skip: needs(...programs[balancer], 'openssl') || (balancer === 'nginx-lb' && needs('nginx-stream')) },
    async (t) => {
      const network = `127.52.${index}`;
      const [one, two] = [`${network}.1`, `${network}.2`];
      const pem = readFileSync(certificateFile(t, 'backend'));
      await listen(t, createServer(echo('one')), one, 18400);
      await listen(t, createServer(echo('two')), two, 18400);
      await listen(t, createTlsServer({ cert: pem, key: pem }, echo('secure one')), one, 18443);
      await listen(t, createTlsServer({ cert: pem, key: pem }, echo('secure two')), two, 18443);
      const members = [serving('one', one, 'db:h'), serving('two', two, 'db:h')];
      const edge = await Edge.start(t, balancer, `${network}.9`, members);
      const at = (address: string) => ({ servers: [{ address }] });
      const routes = (first: string, second: string) => [
        { hosts: ['Own.db.example'], backend: first },
        { hosts: ['*.db.example'], backend: second },
      ];
      await edge.apply({
        trustedProxies: ['127.0.0.5'],
        backends: {
          db: { service: 'db', port: 18400 },
          sticky: { service: 'db', port: 18400, sticky: 'ip' },
          nobody: { service: 'absent', port: 18400 },
          one: at(`${one}:18400`),
          two: at(`${two}:18400`),
          'secure-one': at(`${one}:18443`),
          'secure-two': at(`${two}:18443`),
        },
        tcp: [
          { listenPort: 5000, backend: 'db' },
          { listenPort: 5001, backend: 'sticky', idleTimeout: '1s' },
          { listenPort: 5002, routes: routes('secure-one', 'secure-two') },
          { listenPort: 5003, tls: certificateFile(t, 'edge'), backend: 'one', routes: routes('one', 'two') },
          { listenPort: 5004, backend: 'one', proxyProtocol: true, sendProxyProtocol: true },
          { listenPort: 5005, backend: 'nobody' },
        ],
      });
      const answers = async (port: number): Promise<string[]> => {
        const all = new Set<string>();
        for (let i = 0; i < 6; i++) all.add(await exchange(edge.connect(port), 'hi\n'));
        return [...all].sort();
      };
      const secure = async (port: number, servername: string): Promise<string> => {
        const socket = connectTls({ socket: edge.connect(port), servername, rejectUnauthorized: false });
        let name = '';
        socket.on('secureConnect', () => {
          name = String(socket.getPeerCertificate().subject.CN);
        });
        const answer = await exchange(socket, 'hi\n');
        return `${name}/${answer}`;
      };

      t.same(await answers(5000), ['one: hi\n', 'two: hi\n'], 'connections are divided');
      t.equal((await answers(5001)).length, 1, 'or stay with one node');
      t.same(await answers(5005), [''], 'without nodes they are closed');
      t.match(
        await exchange(edge.connect(5001), ''),
        /^(one|two): $/,
        'a server can speak first; idle ones are closed',
      );
      t.match(
        await text(edge.connect(5000).end('hi')),
        /: hi$/,
        'a client that has finished sending gets its answer',
      );

      t.equal(await secure(5002, 'own.db.example'), 'backend/secure one: hi\n', 'TLS passes through');
      t.equal(await secure(5002, 'x.db.example'), 'backend/secure two: hi\n');
      t.equal(await secure(5002, 'other.example'), '/');
      t.equal(await secure(5003, 'x.db.example'), 'edge/two: hi\n', 'or ends here');
      t.equal(await secure(5003, 'own.db.example'), 'edge/one: hi\n');
      t.equal(await secure(5003, 'other.example'), 'edge/one: hi\n');

      const proxied = (from: string) =>
        exchange(edge.connect(5004, from), 'PROXY TCP4 192.0.2.7 192.0.2.1 1234 5004\r\nhi\n', /hi\n$/);
      t.match(await proxied('127.0.0.5'), /^one: PROXY TCP4 192\.0\.2\.7 [^\n]*\nhi\n$/);
      t.match(
        await proxied('127.0.0.6'),
        /^one: PROXY TCP4 127\.0\.0\.6 /,
        'only trusted proxies name the client',
      );

      const open = edge.connect(5000);
      await new Promise((resolve) => open.once('data', resolve));
      await setMembers(edge.host, [serving('one', one, 'db:h', 'db'), ...members.slice(1)], edge.address);
      t.same(await answers(5000), ['two: hi\n'], 'a drained node gets no new connections');
      t.equal(await exchange(open, 'still\n'), 'still\n', 'open ones continue');
    },
  );
}
