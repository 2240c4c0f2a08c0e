import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ServiceDefinition, UntypedServiceImplementation } from '@grpc/grpc-js';
import type { OperationRequest__Output } from '@shoal/common';
import { fromServiceError, onlyReads, services as proto } from '@shoal/common';
import type { AnyOperation } from '../../records/feature/rows.js';
import type { GrpcService } from '../link/grpc-server.js';
import type { FrontDeps } from './follower.js';
import { failCall, forwardGrpc, type ReceivedCall } from './forward-grpc.js';
import { clientIn, isForwarded } from './forwarded-client.js';
import { notLeading } from './front-errors.js';
import { HandlerSlot } from './handler-slot.js';

type Handler = (call: ReceivedCall['call'], callback: ReceivedCall['callback']) => void;

/** By the path of their method. */
type Handlers = ReadonlyMap<string, Handler>;

/** Time for calls to finish when the handlers are detached, ms. */
const graceMs = 2000;

const isLink = (path: string): boolean => path.startsWith('/shoal.v1.Link/');
const operationOf = (call: ReceivedCall['call']): string =>
  (call.request as Partial<OperationRequest__Output>).operation ?? '';

/** Receives the calls of agents and people, and passes them to the leader's handlers, here or elsewhere. */
export class GrpcFront {
  readonly #deps: FrontDeps;
  readonly #operations: readonly AnyOperation[];
  readonly #local = new HandlerSlot<Handlers>();
  readonly #watches = new Set<() => void>();

  constructor(deps: FrontDeps, operations: readonly AnyOperation[]) {
    this.#deps = deps;
    this.#operations = operations;
  }

  #isReading(name: string): boolean {
    return onlyReads(name) || this.#operations.some((row) => row.name === name && row.http.method === 'GET');
  }

  get isAttached(): boolean {
    return this.#local.current !== undefined;
  }

  /** The service as the server offers it for the life of the process. */
  service(definition: ServiceDefinition): GrpcService {
    const entries = Object.entries(definition).map(([name, method]): [string, Handler] => [
      name,
      (call, callback) => {
        const isRead = isLink(method.path) || method.responseStream || this.#isReading(operationOf(call));
        const received = { method, call, callback, isRead };
        this.#receive(name, received).catch((thrown: unknown) => failCall(received, thrown));
      },
    ]);
    return { definition, handlers: Object.fromEntries(entries) as UntypedServiceImplementation };
  }

  /**
   * Has the leader check the credentials of a call that this controller serves by itself.
   * @throws ShoalError like an operation
   */
  authenticate(
    call: Pick<ReceivedCall['call'], 'metadata' | 'getPeer' | 'getHost' | 'getAuthContext'>,
  ): Promise<void> {
    const asking = Object.assign(new EventEmitter(), {
      request: { operation: 'whoami.get', inputJson: Buffer.alloc(0) },
      metadata: call.metadata,
      getPeer: () => call.getPeer(),
      getHost: () => call.getHost(),
      getAuthContext: () => call.getAuthContext(),
    });
    const ask = this.service(proto().Operations.service).handlers['Call'] as Handler;
    return new Promise<void>((resolve, reject) => {
      ask(asking as never, (error) => (error === null ? resolve() : reject(fromServiceError(error))));
    }).finally(() => asking.emit('cancelled'));
  }

  /** Serves calls with these handlers. Returns the function that detaches them and ends their calls. */
  attach(services: readonly GrpcService[]): () => Promise<void> {
    const entries = services.flatMap(({ definition, handlers }) =>
      Object.entries(definition).map(([name, { path }]) => [path, handlers[name] as Handler] as const),
    );
    this.#local.attach(new Map(entries));
    return async () => {
      const detached = this.#local.detach(graceMs);
      // Watches don't finish by themselves, unless their source has just been closed.
      await nextTurn();
      for (const cut of this.#watches) cut();
      await detached;
    };
  }

  async #receive(name: string, received: ReceivedCall): Promise<void> {
    const { shared, follower } = this.#deps;
    const { call, callback, method } = received;
    const isRelayed = shared !== undefined && isForwarded(call.metadata);
    if (isRelayed) {
      shared.peers.caller(call);
      presentClient(call);
    }
    // A leader needs the store to check credentials.
    if (!isRelayed && shared?.roster.storeProblem() !== undefined && (await this.#isOwnList(received)))
      return this.#sendOwnList(received);
    const handlers = this.#local.current;
    if (handlers !== undefined) return this.#serve(handlers, received);
    if (shared === undefined || !(isRelayed || isLink(method.path))) return this.#route(received);
    const own = isRelayed ? undefined : (follower.link?.[name] as Handler | undefined);
    if (own === undefined) throw notLeading(shared.roster.self.name);
    own(call, callback);
  }

  async #route(received: ReceivedCall): Promise<void> {
    const { router, shared } = this.#deps;
    const { call, isRead } = received;
    const left = new AbortController();
    call.once('cancelled', () => left.abort());
    const isOwnList = await this.#isOwnList(received);
    try {
      await router.route(this.#local, {
        isRead,
        signal: left.signal,
        waitMs: isOwnList ? 0 : undefined,
        serve: (handlers) => this.#serve(handlers, received),
        forward: async (attempt) => shared && forwardGrpc(received, attempt, shared.peers),
      });
    } catch (thrown) {
      if (!isOwnList) throw thrown;
      await this.#sendOwnList(received);
    }
  }

  async #isOwnList({ call, callback }: ReceivedCall): Promise<boolean> {
    const { list, isAdmin } = this.#deps.follower;
    return (
      list !== undefined && callback !== undefined && operationOf(call) === 'controller.list' && isAdmin(call)
    );
  }

  async #sendOwnList({ callback }: ReceivedCall): Promise<void> {
    callback?.(null, { outputJson: Buffer.from(JSON.stringify(await this.#deps.follower.list?.())) });
  }

  #serve(handlers: Handlers, received: ReceivedCall): void {
    const { call, callback, method, isRead } = received;
    const cut = (): void => {
      call.emit('cancelled');
      failCall(received, this.#deps.router.cutOff(isRead));
    };
    const untrack = this.#local.track(cut);
    const ended = (): void => {
      untrack();
      this.#watches.delete(cut);
    };
    if (method.responseStream && !method.requestStream) this.#watches.add(cut);
    // grpc-js emits `cancelled` at the end of every call.
    call.once('cancelled', ended).once('finish', ended);
    handlers.get(method.path)?.(call, callback);
  }
}

/** Makes a forwarded call look to the handlers as if its client had connected here. */
function presentClient(call: ReceivedCall['call']): void {
  const { peer, host, certificate } = clientIn(call.metadata);
  const context =
    certificate === undefined ? {} : { sslPeerCertificate: { raw: Buffer.from(certificate, 'base64') } };
  Object.assign(call, { getPeer: () => peer, getHost: () => host, getAuthContext: () => context });
}
