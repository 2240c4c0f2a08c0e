import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { type Clock, systemClock } from '../../host/clock.js';
import { manifestOf, notesOf, startHost, toyService } from '../testing/harness.test.support.js';
import { aheadKeptMs } from './fetch-ahead.js';

/** A host that runs release 1, and a server whose release N has the content `/N`. `held` requests wait for the test. */
async function scene(t: Test, clock: Clock = systemClock) {
  t.teardown(() => undefined);
  const directory = t.testdir();
  const asked: string[] = [];
  const held = new Map<string, ServerResponse | undefined>();
  const server = createServer(({ url = '' }, response) => {
    asked.push(url);
    if (held.has(url)) held.set(url, response);
    else response.end(url);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => void server.close().closeAllConnections());
  const path = join(directory, 'release');
  const release = (number: number) => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${number}`;
    const sha256 = createHash('sha256').update(`/${number}`).digest('hex');
    const steps = [{ type: 'download', id: 'get', url, sha256, path, notify: 'restart' } as const];
    return manifestOf(number, toyService({ directory, port: 18377, body: 'hello', steps }));
  };
  const host = await startHost(t, { dataDir: join(directory, 'data'), clock });
  await host.converge(release(1));
  const store = join(host.dataDir, 'converge/ahead');
  const kept = (): string[] =>
    existsSync(store) ? readdirSync(store).map((name) => readFileSync(join(store, name), 'utf8')) : [];
  /** Starts to fetch a release whose server doesn't answer yet. */
  const fetchSlowly = async (number: number): Promise<ServerResponse> => {
    held.set(`/${number}`, undefined);
    await host.converger.fetchAhead(release(number));
    const response = await until('the request', () => held.get(`/${number}`));
    held.delete(`/${number}`);
    return response;
  };
  const installed = (): string => readFileSync(path, 'utf8');
  return { directory, host, release, asked, kept, fetchSlowly, installed };
}

t.test('a download from before the turn touches nothing, and is not repeated', async (t) => {
  const { directory, host, release, asked, kept, installed } = await scene(t);
  await host.converger.fetchAhead(release(2));
  await until('the download', () => kept().includes('/2'));
  t.strictSame([installed(), notesOf(directory)], ['/1', ['start']]);
  await host.converge(release(2));
  t.strictSame([installed(), notesOf(directory)], ['/2', ['start', 'stop', 'start']]);
  t.strictSame(asked, ['/1', '/2']);
  t.strictSame(kept(), []);
});

t.test('a turn that comes early waits for the download in progress', async (t) => {
  const { host, release, asked, fetchSlowly, installed } = await scene(t);
  const response = await fetchSlowly(2);
  const converged = host.converge(release(2));
  await until('the attempt', () => host.converger.report().state === 'CONVERGING');
  response.end('/2');
  await converged;
  t.strictSame([installed(), asked], ['/2', ['/1', '/2']]);
});

t.test('wrong content and a failure leave the download to the attempt', async (t) => {
  const { host, release, asked, fetchSlowly, installed } = await scene(t);
  (await fetchSlowly(2)).end('forged');
  await host.converge(release(2));
  t.equal(installed(), '/2');
  (await fetchSlowly(3)).writeHead(404).end();
  await host.converge(release(3));
  t.strictSame([installed(), asked], ['/3', ['/1', '/2', '/2', '/3', '/3']]);
});

t.test('another revision ends a download that hangs', async (t) => {
  const { host, release, kept, fetchSlowly, installed } = await scene(t);
  const second = await fetchSlowly(2);
  const third = await fetchSlowly(3);
  await until('the end of the replaced download', () => second.destroyed);
  await host.converge(release(4));
  await until('the end of the one that the attempt has no use for', () => third.destroyed);
  const fifth = await fetchSlowly(5);
  host.offer(release(5));
  await until('the attempt', () => host.converger.report().state === 'CONVERGING');
  await host.converge(release(6));
  await until('the end of the one that an attempt waited for', () => fifth.destroyed);
  t.strictSame([installed(), kept()], ['/6', []]);
});

t.test('a request that comes after the offer is ignored', async (t) => {
  const { host, release, asked, kept } = await scene(t);
  await host.converge(release(2));
  await host.converger.fetchAhead(release(1));
  await host.converger.fetchAhead(release(3));
  await until('the later download', () => kept().includes('/3'));
  t.strictSame(asked, ['/1', '/2', '/3']);
});

t.test('a download is deleted if the turn never comes', async (t) => {
  const later: (() => void)[] = [];
  const sleep: Clock['sleep'] = (ms, signal) =>
    ms === aheadKeptMs ? new Promise((resolve) => later.push(resolve)) : systemClock.sleep(ms, signal);
  const { host, release, kept, installed } = await scene(t, { ...systemClock, sleep });
  await host.converger.fetchAhead(release(2));
  await until('the download', () => kept().includes('/2'));
  later.pop()?.();
  await until('its deletion', () => !existsSync(join(host.dataDir, 'converge/ahead')));
  t.equal(installed(), '/1');
});
