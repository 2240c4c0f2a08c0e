import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { connect, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import type { Manifest, Params } from '@shoal/common';
import { builtinBlueprintsDir, compileManifest, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { type Test, t } from 'tap';
import { ask } from '../testing/backend.test.support.js';
import { member, startHost, type TestHost } from '../testing/harness.test.support.js';
import { callGrpc, certificateFor, grpcBackend } from '../testing/http2.test.support.js';
import { certificate, dataDirectory, serving } from './balancers.test.support.js';

// The blueprint nginx with the real program, before applications as people run them.

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const skip = needs('nginx');
/** No other test has it: listening on all addresses needs it to be free on each of them. */
const port = 18510;
type Blueprint = 'nginx' | 'nginx-lb';

function manifest(revision: number, params: Params, blueprint: Blueprint = 'nginx'): Manifest {
  const given = { listenOn: 'node', workerProcesses: '1', ...params };
  const service = { blueprint, nodes: 'all', params: given } as const;
  const spec = { cluster: 'test', services: { web: service } };
  const node = { name: 'one', site: 'here' };
  const compiled = compileManifest({ spec, blueprints, clusterId: 'test', node, revision });
  const quick = { interval: '50ms', healthyFor: '100ms', deadline: '60s' };
  const services = compiled.services.map((s) => ({ ...s, health: s.health && { ...s.health, ...quick } }));
  return { ...compiled, services };
}

/** Parameters that make the blueprint pass requests to that port of the backends. */
function toBackends(blueprint: Blueprint, backends: readonly string[], backendPort: number): Params {
  return blueprint === 'nginx'
    ? { port, upstreams: backends.map((backend) => `${backend}:${backendPort}`) }
    : { listenPort: port, service: 'app', port: backendPort };
}

/** A server that answers by `listener`, and websockets by an echo. */
async function application(
  t: Test,
  address: string,
  listener: (
    request: IncomingMessage,
    body: string,
  ) => { headers?: Record<string, string[]>; body: string } | null,
): Promise<Server> {
  const sockets = new Set<Socket>();
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (part) => {
      body += part;
    });
    request.on('end', () => {
      const answer = listener(request, body);
      if (request.url === '/silent') return;
      if (answer === null) request.socket.destroy();
      else response.writeHead(200, { ...answer.headers }).end(answer.body);
    });
  });
  server.on('connection', (socket) => sockets.add(socket));
  server.on('upgrade', (request, socket) => {
    const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const accept = createHash('sha1').update(key).digest('base64');
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
    );
    socket.on('data', (part) => socket.write(part));
  });
  await new Promise<void>((resolve) => server.listen(18500, address, resolve));
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    return new Promise((resolve) => server.close(resolve));
  });
  return server;
}

async function converged(
  host: TestHost,
  revision: number,
  params: Params,
  blueprint: Blueprint = 'nginx',
): Promise<void> {
  const report = await host.converge(manifest(revision, params, blueprint));
  if (report.failedHash !== '') throw new Error(`${report.failure?.message}\n${report.failure?.output}`);
}

for (const [index, blueprint] of (['nginx', 'nginx-lb'] as const).entries()) {
  t.test(`an application behind ${blueprint} gets requests as clients send them`, { skip }, async (t) => {
    const network = `127.40.${2 + index}`;
    const [address, one, two] = [`${network}.1`, `${network}.2`, `${network}.3`];
    const taken: string[] = [];
    const answer = (name: string) => (request: IncomingMessage, body: string) => {
      if (request.method === 'POST') taken.push(`${name} ${body}`);
      if (request.url === '/crash') return null;
      const cookies = Array.from({ length: 4 }, (_, i) => `s${i}=${'x'.repeat(2500)}`);
      const headers = request.url === '/login' ? { headers: { 'set-cookie': cookies } } : {};
      return { ...headers, body: JSON.stringify(request.headers) };
    };
    await application(t, one, answer('one'));
    await application(t, two, answer('two'));
    const members = [member('web', address), serving('a', one, 'app:h'), serving('b', two, 'app:h')];
    const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
    const params = { ...toBackends(blueprint, [one, two], 18500), readTimeout: '500ms' };
    await converged(host, 1, params, blueprint);
    const url = `http://${address}:${port}`;

    t.test('a POST that a backend received is sent to no other one', async (t) => {
      t.match(await ask(`${url}/crash`, { method: 'POST', body: 'order=1' }), { status: 502 });
      t.equal(taken.length, 1);
    });

    t.test('long cookies pass in both directions, and Host keeps its port', async (t) => {
      const login = await ask(`${url}/login`);
      t.equal(login.status, 200);
      const cookie = (login.headers['set-cookie'] ?? []).join('; ');
      const next = await ask(`${url}/`, { headers: { cookie } });
      t.equal(next.status, 200);
      t.match(JSON.parse(next.body), { cookie, host: `${address}:${port}` });
    });

    t.test('websockets may be silent for longer than a backend that answers', async (t) => {
      const socket = await websocket(t, address);
      t.match(socket.greeting, /^HTTP\/1.1 101 /);
      t.match(await ask(`${url}/silent`), { status: 504 }, 'a silent backend is given up by now');
      t.equal(await socket.echo('ping'), 'ping');
    });

    t.test('HTTP/2 inside of a connection is not offered to a backend', async (t) => {
      const { body } = await ask(url, { headers: { connection: 'upgrade', upgrade: 'h2c' } });
      t.notOk('upgrade' in JSON.parse(body));
    });

    t.test('gRPC reaches a backend, and its trailers the client', { skip: needs('openssl') }, async (t) => {
      await grpcBackend(t, one, 18501);
      const files = certificate(t);
      const directory = t.testdir({ 'tls.crt': files.certificate, 'tls.key': files.key });
      const [crt, key] = [join(directory, 'tls.crt'), join(directory, 'tls.key')];
      const tls =
        blueprint === 'nginx'
          ? {
              extraConfig: `listen ${address}:8443 ssl http2; ssl_certificate ${crt}; ssl_certificate_key ${key};`,
            }
          : {
              tlsPort: 8443,
              tlsCertificate: crt,
              tlsKey: key,
              paths: [{ path: '/shop.Cart', service: 'app', port: 18501 }],
            };
      const target = blueprint === 'nginx' ? 18501 : 18500;
      host.members = members.slice(0, 2);
      await converged(host, 2, { ...toBackends(blueprint, [one], target), ...tls }, blueprint);
      const reply = await callGrpc(`https://${address}:8443`, '/shop.Cart/Get');
      t.same(reply, { status: 200, host: `${address}:8443`, grpcStatus: '0' });
    });
  });
}

/** A websocket through the balancer at that address. */
async function websocket(
  t: Test,
  address: string,
): Promise<{ greeting: string; echo: (text: string) => Promise<string> }> {
  const socket = connect(port, address);
  t.teardown(() => socket.destroy());
  const next = (): Promise<string> =>
    new Promise((resolve) => {
      const closed = () => resolve('closed');
      socket.once('close', closed);
      socket.once('data', (data) => {
        socket.off('close', closed);
        resolve(String(data));
      });
    });
  const greeting = next();
  socket.write(
    `GET /ws HTTP/1.1\r\nHost: ${address}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n`,
  );
  const echo = (text: string) => {
    const answer = next();
    socket.write(text);
    return answer;
  };
  return { greeting: await greeting, echo };
}

t.test('a password for the whole server locks neither its figures nor its health', { skip }, async (t) => {
  const address = '127.40.2.11';
  const directory = t.testdir();
  writeFileSync(join(directory, 'htpasswd'), 'me:{PLAIN}secret\n');
  const host = await startHost(t, { dataDir: join(directory, 'data'), address });
  const protect = `auth_basic staging; auth_basic_user_file ${join(directory, 'htpasswd')};`;
  for (const [index, extraConfig] of [protect, 'return 301 https://shop.example$request_uri;'].entries()) {
    await converged(host, index + 1, { port, body: 'Grüße', extraConfig });
    const [observed] = host.converger.observed();
    t.match(await ask(observed?.metrics[0]?.url ?? ''), { status: 200, body: /Active connections/ });
    const expected = index === 0 ? 401 : 301;
    t.match(await ask(`http://${address}:${port}/`), { status: expected });
  }
  await converged(host, 3, { port, body: 'Grüße' });
  t.match(await ask(`http://${address}:${port}/`), {
    headers: { 'content-type': 'text/html; charset=utf-8' },
    body: 'Grüße',
  });
});

for (const [index, blueprint] of (['nginx', 'nginx-lb'] as const).entries()) {
  t.test(`listenOn of ${blueprint} changes in both directions while requests come`, { skip }, async (t) => {
    const [address, elsewhere] = [`127.40.4.${index + 1}`, '127.40.4.9'];
    await application(t, '127.40.4.8', () => ({ body: 'page' }));
    const members = [member('web', address), serving('a', '127.40.4.8', 'app:h')];
    const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
    const params = toBackends(blueprint, ['127.40.4.8'], 18500);
    await converged(host, 1, params, blueprint);
    const failed: string[] = [];
    let answered = 0;
    const url = `http://${address}:${port}/`;
    // The kernel resets connections that a closing listener hasn't accepted yet; clients then ask again.
    const askAgain = (error: NodeJS.ErrnoException) =>
      error.code === 'ECONNRESET' ? ask(url) : Promise.reject(error);
    const requests = setInterval(() => {
      ask(url)
        .catch(askAgain)
        .then(
          () => {
            answered += 1;
          },
          (error: NodeJS.ErrnoException) => failed.push(error.code ?? error.message),
        );
    }, 50);
    t.teardown(() => clearInterval(requests));
    for (const [index, listenOn] of ['all', 'node', 'all'].entries()) {
      await converged(host, index + 2, { ...params, listenOn }, blueprint);
      t.match(await ask(`http://${address}:${port}/`), { status: 200 });
      const other = await ask(`http://${elsewhere}:${port}/`).catch(() => 'refused');
      t.match(other, listenOn === 'all' ? { status: 200 } : 'refused');
    }
    t.same(failed, [], `${answered} answered`);
  });
}

t.test('nginx and nginx-lb change their addresses in the same way', async (t) => {
  const scripts = (['nginx', 'nginx-lb'] as const).map((blueprint) => {
    const steps = manifest(1, toBackends(blueprint, ['10.0.0.1'], 80), blueprint).services[0]?.steps;
    const step = steps?.find(({ id }) => id === 'listener');
    return step?.type === 'exec' ? step.command[2] : undefined;
  });
  t.ok(scripts[0]);
  t.equal(scripts[0], scripts[1]);
});

t.test('both blueprints work with any number of members', { skip }, async (t) => {
  for (const blueprint of ['nginx', 'nginx-lb'] as const) {
    for (const count of [1, 2, 60, 500, 5000]) {
      const members = Array.from({ length: count }, (_, i) =>
        serving(`m${i}`, `10.1.${i >> 8}.${i & 255}`, 'app:h'),
      );
      const host = await startHost(t, { dataDir: dataDirectory(t), address: '127.40.5.1', members });
      const params = blueprint === 'nginx' ? { port, memberPort: 9000 } : toBackends(blueprint, [], 9000);
      const differences = await host.converger.check(manifest(1, params, blueprint));
      t.same(
        differences.filter(({ problem }) => problem !== undefined),
        [],
        `${blueprint}, ${count} members`,
      );
      await host.converger.stop();
    }
  }
});

t.test('nginx-lb has a certificate for each name', { skip: skip || needs('openssl') }, async (t) => {
  const address = '127.40.5.2';
  const directory = t.testdir();
  const made = ['main', 'shop.example', 'blog.example'].map((name) => {
    const { certificate: text, key } = certificate(t, name);
    const paths = { certificate: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) };
    writeFileSync(paths.certificate, text);
    writeFileSync(paths.key, key);
    return { serverName: `${name} www.${name}`, ...paths };
  });
  const [main, ...others] = made;
  const host = await startHost(t, { dataDir: dataDirectory(t), address });
  const params = { ...toBackends('nginx-lb', [], 9000), tlsPort: 8443, tlsCertificates: others };
  await converged(host, 1, params, 'nginx-lb');
  t.equal(await certificateFor(address, 'other.example'), 'shop.example', 'the first for other names');
  const { certificate: tlsCertificate = '', key: tlsKey = '' } = main ?? {};
  await converged(host, 2, { ...params, tlsCertificate, tlsKey }, 'nginx-lb');
  t.equal(await certificateFor(address, 'other.example'), 'main');
  t.equal(await certificateFor(address, 'shop.example'), 'shop.example');
  t.equal(await certificateFor(address, 'www.blog.example'), 'blog.example');
});

t.test('a site keeps its dotfiles and its spec to itself, except for .well-known', { skip }, async (t) => {
  const [address, root] = ['127.40.4.21', dataDirectory(t)];
  const served = ['a.json', 'v1.2/a.txt', '.well-known/security.txt', '.open/a.txt', 'docs/cluster.yaml'];
  const hidden = [
    '.htpasswd',
    '.git/config',
    'a/.a.json',
    '.well-known/.key',
    '.well-known2/a',
    'cluster.yaml',
  ];
  for (const path of [...served, ...hidden]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), 'text');
  }
  const host = await startHost(t, { dataDir: dataDirectory(t), address });
  const extraConfig = 'location ~ [.]json$ { expires 1h; } location ^~ /.open/ { }';
  t.equal((await host.converge(manifest(1, { port, root, extraConfig }))).failedHash, '');
  const status = async (path: string) =>
    (await ask(`http://${address}:${port}`, { path: `/${path}` })).status;
  for (const path of [...served, '.shoal/health']) t.equal(await status(path), 200, path);
  for (const path of [...hidden, '%2ehtpasswd', '.well-known/../.htpasswd', '/cluster.yaml'])
    t.equal(await status(path), 404, path);
});
