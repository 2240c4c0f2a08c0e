import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { Metadata } from '@grpc/grpc-js';
import { errorStatus, type PeersHandlers, toServiceError } from '@shoal/common';
import { hashOf, isSecretOf } from '../../people/access/secrets.js';
import { publicError } from '../api/error-reply.js';
import { bearerOf } from '../api/request-origin.js';
import type { FrontDeps } from './follower.js';
import { askLeader, isRead, passOn } from './forward-http.js';
import { clientIn } from './forwarded-client.js';
import { notLeading } from './front-errors.js';
import { HandlerSlot } from './handler-slot.js';
import type { Attempt } from './router.js';
import { socketOf } from './tunnel.js';

export interface HttpFrontDeps extends FrontDeps {
  /** For the responses that are made here. */
  readonly headers: Readonly<Record<string, string>>;
  /** The body of `/readyz`, or its error. */
  readonly readiness: () => Promise<object>;
  /** The console's files and `/healthz`, for the time without the leader's routes. */
  readonly pages: () => Promise<RequestListener>;
  /** With it, a follower serves its own metrics. Undefined with the embedded store. */
  readonly metricsToken: string | undefined;
}

/** Time for requests to finish when the routes are detached, ms. */
const graceMs = 1000;

/** Only the leader can answer these. */
const leadersPaths = /^\/(api|metrics)\//;

const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?')[0] ?? '';

/** Receives HTTP requests, and passes them to the leader's routes, here or elsewhere. */
export class HttpFront {
  readonly #deps: HttpFrontDeps;
  readonly #local = new HandlerSlot<RequestListener>();
  /** Parses forwarded requests. It has no port. */
  readonly #forwarded = createServer((request, response) => {
    const routes = this.#local.current;
    if (routes === undefined) response.destroy();
    // Without an answer, the follower decides whether to repeat the request.
    else this.#serve(routes, request, response, () => response.destroy());
  });

  constructor(deps: HttpFrontDeps) {
    this.#deps = deps;
  }

  get isAttached(): boolean {
    return this.#local.current !== undefined;
  }

  /** Serves requests with these routes. Returns the function that detaches them and ends their requests. */
  attach(routes: RequestListener): () => Promise<void> {
    this.#local.attach(routes);
    return () => this.#local.detach(graceMs);
  }

  /** Answers a client's request. */
  handle(request: IncomingMessage, response: ServerResponse): void {
    this.#receive(request, response).catch((thrown: unknown) => this.#fail(response, thrown));
  }

  /** Serves `Peers.Http`. */
  accept(
    call: Parameters<PeersHandlers['Http']>[0],
    { peers, roster }: NonNullable<FrontDeps['shared']>,
  ): void {
    try {
      peers.caller(call);
      if (!this.isAttached) throw notLeading(roster.self.name);
      const { peer: remoteAddress, isEncrypted: encrypted } = clientIn(call.metadata);
      call.sendMetadata(new Metadata());
      this.#forwarded.emit('connection', Object.assign(socketOf(call), { remoteAddress, encrypted }));
    } catch (thrown) {
      call.emit('error', toServiceError(thrown));
    }
  }

  async #receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { router, pages, metricsToken, readiness, shared } = this.#deps;
    const path = pathOf(request);
    if (path === '/readyz' && isRead(request))
      return this.#send(response, 200, JSON.stringify(await readiness()));
    // A leader's own metrics need the store.
    const isCutOff = path === '/metrics' && shared?.roster.storeProblem() !== undefined;
    const routes = isCutOff ? undefined : this.#local.current;
    if (routes !== undefined) return this.#serve(routes, request, response);
    // Scripts wait for the start of a single controller with `/healthz`.
    const waits = leadersPaths.test(path) || (path === '/healthz' && shared === undefined);
    if (isRead(request) && !waits) {
      if (path !== '/metrics') return (await pages())(request, response);
      if (metricsToken !== undefined && isSecretOf(bearerOf(request) ?? '', hashOf(metricsToken)))
        return this.#sendMetrics(response);
    }
    const left = new AbortController();
    response.once('close', () => left.abort());
    await router.route(this.#local, {
      isRead: isRead(request),
      signal: left.signal,
      serve: (attached) => this.#serve(attached, request, response),
      forward: (attempt) => this.#forward(request, response, attempt),
    });
  }

  async #forward(request: IncomingMessage, response: ServerResponse, attempt: Attempt): Promise<void> {
    const { shared } = this.#deps;
    if (shared === undefined) return;
    const answer = await askLeader(request, attempt, shared.peers);
    // The leader decides who may read metrics, but each controller reports its own.
    if (pathOf(request) === '/metrics' && answer.statusCode === 200) await this.#sendMetrics(response);
    else await passOn(answer, response, attempt);
  }

  #serve(
    routes: RequestListener,
    request: IncomingMessage,
    response: ServerResponse,
    cut = () => this.#fail(response, this.#deps.router.cutOff(isRead(request))),
  ): void {
    response.once('close', this.#local.track(cut));
    routes(request, response);
  }

  #fail(response: ServerResponse, thrown: unknown): void {
    const error = publicError(thrown);
    if (response.headersSent) response.destroy();
    else this.#send(response, errorStatus[error.code].http, JSON.stringify({ error }));
  }

  async #sendMetrics(response: ServerResponse): Promise<void> {
    const { metrics } = this.#deps.follower;
    this.#send(response, 200, (await metrics?.metrics()) ?? '', metrics?.contentType ?? 'text/plain');
  }

  #send(
    response: ServerResponse,
    status: number,
    body: string,
    type = 'application/json; charset=utf-8',
  ): void {
    response
      .writeHead(status, { ...this.#deps.headers, 'content-type': type, 'cache-control': 'no-store' })
      .end(body);
  }
}
