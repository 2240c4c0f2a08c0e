import { type Address, createLogger, formatAddress, type Logger, type Role } from '@shoal/common';
import type { Test } from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { Store } from '../../base/store/store.js';
import { operations } from '../../features.js';
import type { EventDraft } from '../../observe/timeline/event-draft.js';
import { ConsoleAddress } from '../../people/access/console-address.js';
import { createLogin } from '../../people/access/login.js';
import { hashPassword } from '../../people/access/password.js';
import { Proxies } from '../../people/access/proxies.js';
import { createSessions } from '../../people/access/sessions.js';
import { createUsers, newUser } from '../../people/access/users.js';
import { ApiTokens, type ApiTokensDeps } from '../../people/api-tokens/api-tokens.js';
import { LoginFactors } from '../../people/second-factor/login-factors.js';
import { FixedMembership } from '../../records/cluster/membership.js';
import { createDispatcher, type Dispatcher } from '../operations/dispatcher.js';
import { createFakeParts, type FakeParts } from '../operations/fake-parts.test.support.js';
import { type HttpListener, type HttpTls, listenHttp } from './http-listener.js';
import { createMetrics } from './metrics.js';
import { type ApiServer, type ApiServerOptions, createApiServer } from './server.js';

/** A request from a test. By default, changes have the CSRF header. */
export interface FakeRequest {
  readonly method?: string;
  readonly cookie?: string;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly csrf?: boolean;
  readonly signal?: AbortSignal;
}

/** The HTTP server with fake parts and a store in memory. */
export interface FakeApi {
  readonly parts: FakeParts;
  readonly store: Store;
  readonly dispatcher: Dispatcher;
  readonly server: ApiServer & Omit<HttpListener, 'close'> & { readonly url: string };
  readonly dataDir: string;
  /** Events that the server added to the timeline. */
  readonly events: readonly EventDraft[];
  /** The wall clock of the server. */
  readonly clock: { now: number };
  request(path: string, request?: FakeRequest): Promise<Response>;
  /** The session cookie of a user with this role. The first call creates the user and logs in. */
  cookieOf(role: Role): Promise<string>;
}

/** The cluster of API tokens. */
export const cluster: ApiTokensDeps['cluster'] = {
  id: 'c'.repeat(20),
  authority: { fingerprint: 'f'.repeat(64) },
};

export const password = 'correct horse battery';

type FakeApiOptions = Partial<Omit<ApiServerOptions, 'dispatcher' | 'metrics' | 'timeline' | 'now'>> & {
  readonly listen?: Address;
  readonly tls?: HttpTls;
  readonly clock?: { now: number };
};

/** Stores a user. */
export async function addUser(store: Store, name: string, role: Role): Promise<void> {
  const { compare, write } = newUser({ name, role, password: await hashPassword(password), createdAt: 0 });
  await store.transact({ compare: [compare], writes: [write] });
}

/** The session cookie in a response, for the `cookie` header. */
export function cookieIn(response: Response): string {
  return response.headers.getSetCookie()[0]?.split(';')[0] ?? '';
}

export async function createFakeApi(t: Test, options: FakeApiOptions): Promise<FakeApi> {
  const store = options.store ?? new MemoryStore();
  const parts = createFakeParts(store);
  const logger: Logger = options.logger ?? createLogger({ name: 'test', level: 'silent' });
  const clock = options.clock ?? { now: Date.now() };
  const now = () => clock.now;
  const metrics = createMetrics({
    ...parts,
    store,
    rollouts: { statuses: (limit) => parts.rollouts.list(limit) },
    nodes: {
      ...parts.nodes,
      offers: { counts: { full: { offers: 1, bytes: 900 }, delta: { offers: 2, bytes: 70 } } },
    },
    membership: new FixedMembership(),
    logs: { counts: { lines: 12, duplicates: 3 }, bytes: 100 },
    stats: { samples: 4, bytes: 50 },
    traffic: { bytes: 20, totals: { read: () => [] } },
    allStats: parts.stats,
  });
  const dispatcher = createDispatcher({
    operations,
    parts,
    store,
    logger,
    now,
    observe: metrics.observeOperation,
  });
  const dataDir = options.dataDir ?? t.testdir({});
  const events: EventDraft[] = [];
  const { listen = { host: '127.30.0.1', port: 0 }, tls } = options;
  const listener = await listenHttp(listen, tls, (request, response) => routes.handle(request, response));
  t.teardown(() => listener.close());
  const url = `${tls === undefined ? 'http' : 'https'}://${formatAddress(listener.address)}`;
  const routes: ApiServer = await createApiServer({
    consoleAddress: new ConsoleAddress({
      listen: formatAddress(listener.address),
      advertise: [],
      tls: options.tls !== undefined,
    }),
    proxies: new Proxies([], now),
    apiTokens: new ApiTokens({ store, cluster, audit: dispatcher.audit, now }),
    users: createUsers(store),
    checkLogin: createLogin(createUsers(store), now, logger),
    sessions: createSessions(store, now),
    loginFactors: new LoginFactors({
      users: createUsers(store),
      sessions: createSessions(store, now),
      sealingKey: Buffer.alloc(32),
      consoleAddress: { url: 'https://shoal.example' },
      clusterName: 'shoal',
      isRequired: false,
      now,
    }),
    ...options,
    dispatcher,
    store,
    metrics,
    timeline: { add: (event) => void events.push(event) },
    logger,
    now,
    dataDir,
  });
  const server = { ...listener, ...routes, url };
  t.teardown(() => server.close());
  const request: FakeApi['request'] = (path, { method = 'GET', cookie, body, headers, csrf, signal } = {}) =>
    fetch(`${server.url}${path}`, {
      method,
      redirect: 'manual',
      headers: {
        ...(cookie === undefined ? {} : { cookie }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(method === 'GET' || csrf === false ? {} : { 'x-shoal-csrf': '1' }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      ...(signal === undefined ? {} : { signal }),
    });
  const cookies = new Map<Role, Promise<string>>();
  const logIn = async (role: Role) => {
    await addUser(store, `${role}-user`, role);
    const body = { name: `${role}-user`, password };
    return cookieIn(await request('/api/v1/login', { method: 'POST', body }));
  };
  const cookieOf = (role: Role) => {
    const cookie = cookies.get(role) ?? logIn(role);
    cookies.set(role, cookie);
    return cookie;
  };
  return { parts, store, dispatcher, server, dataDir, events, clock, request, cookieOf };
}
