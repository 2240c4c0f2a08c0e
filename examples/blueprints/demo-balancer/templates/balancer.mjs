// A round-robin HTTP load balancer without dependencies: `balancer.mjs CONFIG http://HOST:PORT`.
// It checks its backends, logs each request as a line of JSON, and reads its configuration again on SIGHUP.

import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { pipeline } from 'node:stream';
import { urlToHttpOptions } from 'node:url';

const checkIntervalMs = 1000;
const checkTimeoutMs = 2000;
const answerTimeoutMs = 5000;
const hopByHop = ['connection', 'keep-alive', 'te', 'upgrade'];

const [configFile, origin] = process.argv.slice(2);
let config;
let backends = [];
let turn = 0;

function loadConfig() {
  config = JSON.parse(readFileSync(configFile, 'utf8'));
  backends = config.backends.map(
    (address) => backends.find((known) => known.address === address) ?? { address, isUp: true, open: 0 },
  );
}

/** Each request has its own connection, so a backend's reload can't close one that is about to be used. */
function send({ address }, options) {
  const sent = request(`http://${address}`, { ...options, agent: false });
  return sent.on('timeout', () => sent.destroy(new Error('timeout')));
}

function check(backend) {
  send(backend, { path: config.healthPath, timeout: checkTimeoutMs })
    .on('response', (answer) => {
      backend.isUp = answer.resume().statusCode < 500;
    })
    .on('error', () => {
      backend.isUp = false;
    })
    .end();
}

/** The backends to try for a request, in order. If all are down, the checks may be wrong. */
function candidates() {
  const up = backends.filter(({ isUp }) => isUp);
  const usable = up.length > 0 ? up : backends;
  turn += 1;
  return usable.map((_, index) => usable[(turn + index) % usable.length]);
}

function without(names, headers) {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));
}

function isRepeatable({ method, headers }) {
  const hasBody = 'transfer-encoding' in headers || Number(headers['content-length']) > 0;
  return ['GET', 'HEAD'].includes(method) && !hasBody;
}

/** Passes a request to the first backend that answers, and records each attempt. */
function forward(incoming, outgoing, [backend, ...others], attempts) {
  if (backend === undefined) return reply(outgoing, attempts.length === 0 ? 503 : 502, 'No backend answers');
  const attempt = { address: backend.address, status: '-', startedAt: performance.now() };
  attempts.push(attempt);
  const headers = {
    ...without(hopByHop, incoming.headers),
    // Otherwise a backend that answers early closes the connection while the body is still being sent.
    connection: 'keep-alive',
    'x-forwarded-for': incoming.socket.remoteAddress ?? '',
    'x-forwarded-proto': 'http',
  };
  const sent = send(backend, {
    method: incoming.method,
    path: incoming.url,
    headers,
    timeout: answerTimeoutMs,
  });
  backend.open += 1;
  sent.on('close', () => {
    backend.open -= 1;
  });
  sent.on('response', (answer) => {
    attempt.status = answer.statusCode;
    sent.setTimeout(0);
    outgoing.writeHead(answer.statusCode, without([...hopByHop, 'transfer-encoding'], answer.headers));
    pipeline(answer, outgoing, () => {});
  });
  sent.on('error', () => {
    if (outgoing.headersSent || outgoing.destroyed) return;
    Object.assign(attempt, { status: 502, endedAt: performance.now() });
    forward(incoming, outgoing, isRepeatable(incoming) ? others : [], attempts);
  });
  outgoing.on('close', () => sent.destroy());
  incoming.pipe(sent);
}

function reply(outgoing, status, text) {
  outgoing.writeHead(status, { 'content-type': 'text/plain' }).end(`${text}\n`);
}

/** The backends' states, in the columns of HAProxy's statistics that the agent reads. */
function statistics() {
  const rows = backends.map(({ address, isUp, open }) => `pool,2,${address},${isUp ? 'UP' : 'DOWN'},${open}`);
  return ['# pxname,type,addr,status,scur', ...rows].join('\n');
}

function seconds({ startedAt, endedAt = performance.now() }) {
  return ((endedAt - startedAt) / 1000).toFixed(3);
}

function serve(incoming, outgoing) {
  const { method, url: path, headers } = incoming;
  if (path === '/.shoal/backends') return reply(outgoing, 200, statistics());
  if (path === `/.shoal/health/${config.generation}`) return reply(outgoing, 200, 'ok');
  if (path.startsWith('/.shoal/')) return reply(outgoing, 404, 'Not found');
  const startedAt = performance.now();
  const client = incoming.socket.remoteAddress;
  const attempts = [];
  outgoing.on('close', () => {
    const line = {
      time: new Date().toISOString(),
      method,
      path,
      // As in nginx, 499 means that the client left.
      status: String(outgoing.headersSent ? outgoing.statusCode : 499),
      duration: seconds({ startedAt }),
      client,
      host: headers.host,
      userAgent: headers['user-agent'],
      upstream: attempts.map(({ address }) => address).join(', '),
      upstreamStatus: attempts.map(({ status }) => status).join(', '),
      upstreamDuration: attempts.map(seconds).join(', '),
    };
    console.log(JSON.stringify(line));
  });
  forward(incoming, outgoing, candidates(), attempts);
}

process.on('SIGHUP', loadConfig);
loadConfig();
setInterval(() => backends.forEach(check), checkIntervalMs);
const { hostname, port = 80 } = urlToHttpOptions(new URL(origin));
const server = createServer(serve).listen(port, hostname);
server.on('error', (error) => {
  console.error(error.message);
  process.exit(1);
});
process.on('SIGTERM', () => server.close(() => process.exit(0)));
