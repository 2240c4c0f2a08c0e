import { createServer } from 'node:http';
import {
  builtinBlueprintsDir,
  createLogger,
  failedChecks,
  loadBlueprints,
  type Params,
  sha256,
} from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT, UnsecuredJWT } from 'jose';
import t from 'tap';
import { Consumers } from '../../../consumers/consumers.js';
import { SharedLimits } from '../../../consumers/shared-limits.js';
import { answerAboutConsumers } from '../../../local-api/consumer-answers.js';
import type { TestCase } from '../../testing/harness.test.support.js';
import { loggedRequests, manifest } from '../balancers.test.support.js';
import { application, Edge, listen } from './edge.test.support.js';

const skip = needs('haproxy');
const network = await ownNetwork('127.147');
const backends = { app: { servers: [{ address: `${network}.3:9000` }] } };
const listOf = (keys: Readonly<Record<string, string>>, end = 0): string => {
  const lines = Object.entries(keys)
    .map(([key, name]) => `${sha256(key).toUpperCase()} ${name} ${end}\n`)
    .join('');
  return `${sha256(lines)}\n${lines}`;
};

/** HAProxy with the part of an agent that serves it. */
async function start(t: TestCase, site: Params) {
  const edge = await Edge.start(t, 'haproxy', `${network}.1`);
  const { converger, dataDir } = edge.host;
  const logger = createLogger({ name: 'test', level: 'error' });
  const consumers = new Consumers({
    config: { dataDir, supervisor: 'process' },
    converger,
    limits: new SharedLimits(),
    logger,
  });
  const agent = createServer((request, response) => void answerAboutConsumers(consumers, request, response));
  await listen(t, agent, edge.address, 9899);
  await application(t, 'app', [`${network}.3`, 9000]);
  await edge.apply({ backends, threads: 2, sites: [{ hosts: ['api.example'], backend: 'app', ...site }] });
  await consumers.keys.receive(listOf({ one: 'partner-a', two: 'partner-b' }));
  const status = async (path: string, headers: Record<string, string> = {}) =>
    (await edge.ask(`http://api.example${path}`, { headers })).status;
  return { edge, consumers, agent, status };
}

t.test('a key names its consumer, to the backend and in the log', { skip }, async (t) => {
  const routes = [
    { path: '/open', backend: 'app', public: true },
    { path: '/orders', backend: 'app', consumers: { allow: ['partner-a'] } },
  ];
  const { edge, consumers, status } = await start(t, { consumers: { allow: ['*'] }, routes });
  const forged = { 'x-forwarded-consumer': 'admin', x_forwarded_consumer: 'admin' };
  const { headers } = await edge.received('http://api.example/', {
    headers: { 'x-api-key': 'one', ...forged },
  });
  t.same(
    [headers['x-forwarded-consumer'], headers['x_forwarded_consumer'], headers['x-api-key']],
    ['partner-a', undefined, undefined],
  );
  t.equal(
    (await edge.received('http://api.example/open', { headers: forged })).headers['x-forwarded-consumer'],
    undefined,
  );
  t.same(
    [await status('/'), await status('/', { 'x-api-key': 'three' }), await status('/', { 'x-api-key': '' })],
    [401, 401, 401],
  );
  t.same(
    [await status('/orders', { 'x-api-key': 'one' }), await status('/orders', { 'x-api-key': 'two' })],
    [200, 403],
  );
  await until('the log', () => loggedRequests('haproxy', edge.host).some(({ status }) => status === 403));
  const logged = loggedRequests('haproxy', edge.host).filter(({ host }) => host === 'api.example');
  t.same(
    logged.map(({ consumer, isTurnedAway }) => [consumer, isTurnedAway]).filter(([consumer]) => consumer),
    [
      ['partner-a', false],
      ['partner-a', false],
      ['partner-b', true],
    ],
  );
  await consumers.keys.receive(listOf({ two: 'partner-b' }));
  t.same(
    [await status('/', { 'x-api-key': 'one' }), await status('/', { 'x-api-key': 'two' })],
    [401, 200],
    'revoked',
  );
  await consumers.keys.receive(listOf({ two: 'partner-b' }, Math.floor(Date.now() / 1000)));
  t.equal(await status('/', { 'x-api-key': 'two' }), 401, 'its overlap has ended');
});

t.test("only the provider's present tokens for this audience pass", { skip }, async (t) => {
  const issuer = `http://${network}.4:9001/realms/api`;
  const [first, second, foreign] = await Promise.all(
    ['RS256', 'ES256', 'RS256'].map((alg) => generateKeyPair(alg).then((pair) => ({ ...pair, alg }))),
  );
  if (!first || !second || !foreign) throw new Error('no keys');
  const published = [{ ...(await exportJWK(first.publicKey)), kid: first.alg }];
  const provider = createServer(({ url }, response) =>
    response.end(
      JSON.stringify(url === '/keys' ? { keys: published } : { jwks_uri: new URL('/keys', issuer) }),
    ),
  );
  await listen(t, provider, `${network}.4`, 9001);
  const { edge, agent, status } = await start(t, {
    consumers: { allow: ['*'], tokens: { issuer, audience: 'orders' } },
  });
  const claims = { iss: issuer, aud: 'orders', azp: 'partner-c', exp: Date.now() / 1000 + 600 };
  const sign = (more: JWTPayload, { alg, privateKey } = first) =>
    new SignJWT({ ...claims, ...more }).setProtectedHeader({ alg, kid: alg }).sign(privateKey);
  const withToken = (token: string) => status('/', { authorization: `Bearer ${token}` });
  const good = await sign({});
  t.equal(
    (await edge.received('http://api.example/', { headers: { authorization: `bearer ${good}` } })).headers[
      'x-forwarded-consumer'
    ],
    'partner-c',
  );
  t.equal(await status('/', { 'x-api-key': 'one' }), 200);
  const bad = {
    expired: await sign({ exp: Date.now() / 1000 - 5 }),
    unsigned: new UnsecuredJWT(claims).encode(),
    audience: await sign({ aud: 'other' }),
    issuer: await sign({ iss: 'https://other.example' }),
    signer: await sign({}, foreign),
    name: await sign({ azp: 'a"\r\nb' }),
    symmetric: await new SignJWT(claims)
      .setProtectedHeader({ alg: 'HS256', kid: 'RS256' })
      .sign(Buffer.from(JSON.stringify(published[0]))),
    garbage: 'a.b.c',
  };
  for (const [what, token] of Object.entries(bad)) t.equal(await withToken(token), 401, what);
  published.push({ ...(await exportJWK(second.publicKey)), kid: second.alg });
  t.equal(await withToken(await sign({}, second)), 200, 'a new key works at once');
  provider.close().closeAllConnections();
  t.equal(await withToken(await sign({ jti: 'new' })), 200, 'without the provider');
  agent.close().closeAllConnections();
  t.equal(await withToken(await sign({ jti: 'new' })), 200, 'a known token needs no agent');
  const waiting = withToken(await sign({ jti: 'newer' }));
  await status('/');
  agent.listen(9899, edge.address);
  t.equal(await waiting, 200, 'a new one waits for it');
});

t.test('a consumer over its limit takes nothing from the others', { skip }, async (t) => {
  const rateLimit = { perSecond: 30, perConsumer: 2, consumers: { 'partner-b': 20 } };
  const { edge, status } = await start(t, {
    consumers: { allow: ['*'] },
    rateLimit,
    routes: [{ path: '/slow', backend: 'app', rateLimit: { perSecond: 1 } }],
  });
  const burst = async (path: string, key: string, length: number) => {
    const began = performance.now();
    const statuses = await Promise.all(Array.from({ length }, () => status(path, { 'x-api-key': key })));
    return {
      admitted: statuses.filter((one) => one === 200).length,
      seconds: (performance.now() - began) / 1000,
    };
  };
  const { admitted, seconds } = await burst('/', 'one', 60);
  t.ok(admitted >= 2 && admitted <= 2 + 2 * seconds, `${admitted} in ${seconds} s`);
  t.equal((await burst('/', 'two', 15)).admitted, 15);
  const refusal = await until('a refusal', async () => {
    const reply = await edge.ask('http://api.example/slow', { headers: { 'x-api-key': 'two' } });
    return reply.status === 429 ? reply : undefined;
  });
  t.equal(refusal.headers['retry-after'], '1');
});

t.test('nginx-lb says that it lacks these rules', async (t) => {
  const sites = [{ hosts: ['api.example'], backend: 'app', rateLimit: { perSecond: 1 } }];
  const blueprint = (await loadBlueprints([builtinBlueprintsDir()])).get('nginx-lb');
  const { params = {} } = manifest('nginx-lb', 1, { backends, sites }).services[0] ?? {};
  t.match(blueprint && (await failedChecks(blueprint, params, [])), [
    { message: /^nginx-lb lacks API keys/ },
  ]);
});
