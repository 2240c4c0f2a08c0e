// The backends of the edge tests that nginx can't play: `node edge-app-program.js [PEM]`. Each answers with its
// name and port. With a file of chain and key, it also serves HTTPS.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer as createTcpServer } from 'node:net';
import { hostname } from 'node:os';
import { Server, ServerCredentials, type ServerDuplexStream, type sendUnaryData } from '@grpc/grpc-js';
import { WebSocketServer } from 'ws';
import { names } from './edge-grpc.js';
import { ports } from './edge-routes.js';

for (const port of ports.chat) {
  new WebSocketServer({ port }).on('connection', (socket) => {
    socket.on('message', () => socket.send(`chat ${port}`)).on('error', () => socket.terminate());
  });
}

for (const port of ports.database) {
  createTcpServer((socket) => {
    socket.on('data', () => socket.write(`database ${port}`)).on('error', () => socket.destroy());
  }).listen(port);
}

for (const port of ports.grpc) {
  const server = new Server();
  server.addService(names, {
    ask: (_call: unknown, answer: sendUnaryData<string>) => answer(null, `grpc ${port}`),
    talk: (call: ServerDuplexStream<string, string>) =>
      call.on('data', () => call.write(`grpc ${port}`)).on('end', () => call.end()),
  });
  server.bindAsync(`0.0.0.0:${port}`, ServerCredentials.createInsecure(), (error) => {
    if (error !== null) throw error;
  });
}

const [pemFile] = process.argv.slice(2);
if (pemFile) {
  const pem = readFileSync(pemFile);
  createHttpsServer({ cert: pem, key: pem }, (_request, response) => response.end('secure')).listen(
    ports.secure,
  );
}

// Like an identity server without a shared cache: only the node that began a session knows it.
const sessions = new Set<string>();
createServer((request, response) => {
  const session = /\bsession=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1];
  if (session === undefined) {
    const begun = randomUUID();
    sessions.add(begun);
    response.setHeader('Set-Cookie', `session=${begun}; Path=/`);
  } else if (!sessions.has(session)) response.statusCode = 401;
  response.setHeader('Node', hostname()).end(`identity ${request.url}`);
}).listen(ports.identity);
