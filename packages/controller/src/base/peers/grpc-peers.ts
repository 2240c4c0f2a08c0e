import { controllerUri, type PeersHandlers, ShoalError, toServiceError, whenWritable } from '@shoal/common';
import { nameCall, PeerConnections, type PeerDeps, peerError } from './peer-connections.js';
import type { PeerCallOptions, PeerContext, Peers } from './peers.js';

type AskCall = Parameters<PeersHandlers['Ask']>[0];
type Handler<I, O> = (input: I, context: PeerContext) => O;

const encode = (value: unknown): Buffer => Buffer.from(JSON.stringify(value ?? null));

/** `Peers` on the controllers' gRPC ports. */
export class GrpcPeers implements Peers {
  readonly connections: PeerConnections;
  readonly #deps: PeerDeps;
  readonly #handlers = new Map<string, Handler<never, AsyncIterable<unknown>>>();

  constructor(deps: PeerDeps) {
    this.#deps = deps;
    this.connections = new PeerConnections(deps);
    this.handle(nameCall, async () => deps.roster.self.name);
  }

  handle<I, O>(name: string, handler: Handler<I, Promise<O>>): () => void {
    return this.handleStream<I, O>(name, async function* (input, context) {
      yield await handler(input, context);
    });
  }

  handleStream<I, O>(name: string, handler: Handler<I, AsyncIterable<O>>): () => void {
    this.#handlers.set(name, handler);
    return () => {
      if (this.#handlers.get(name) === handler) this.#handlers.delete(name);
    };
  }

  async call<O>(controller: string, name: string, input: unknown, options: PeerCallOptions = {}): Promise<O> {
    const outputs: O[] = [];
    for await (const output of this.stream<O>(controller, name, input, { timeoutMs: 10_000, ...options }))
      outputs.push(output);
    options.signal?.throwIfAborted();
    return outputs[0] as O;
  }

  async *stream<O>(
    controller: string,
    name: string,
    input: unknown,
    { signal, timeoutMs = Infinity }: PeerCallOptions = {},
  ): AsyncIterable<O> {
    const client = await this.connections.to(controller);
    if (signal?.aborted) return;
    const answers = client.Ask({ name, inputJson: encode(input) }, { deadline: Date.now() + timeoutMs });
    // Cancelling emits an error, also after the loop has ended.
    answers.on('error', () => undefined);
    const cancel = (): void => answers.cancel();
    signal?.addEventListener('abort', cancel);
    try {
      for await (const { data } of answers) yield JSON.parse(String(data));
    } catch (thrown) {
      if (!signal?.aborted) throw peerError(controller, thrown);
    } finally {
      signal?.removeEventListener('abort', cancel);
      cancel();
    }
  }

  /**
   * The name of the calling controller. grpc-js reports only certificates that TLS verified with the cluster's CA.
   * @throws ShoalError `permission_denied` for all other callers
   */
  caller(call: Pick<AskCall, 'getAuthContext'>): string {
    const { roster, cluster } = this.#deps;
    const presented = call.getAuthContext()?.sslPeerCertificate?.subjectaltname;
    const member = roster
      .members()
      .find(({ name }) => presented === `URI:${controllerUri(cluster.id, name)}`);
    if (member !== undefined) return member.name;
    throw new ShoalError('controllers-only', "The caller isn't one of this cluster's controllers", {
      hint: 'To list them: shoal controller ls',
    });
  }

  /** Serves `Peers.Ask`. Never rejects. */
  async answer(call: AskCall): Promise<void> {
    const abort = new AbortController();
    const { signal } = abort;
    call.once('cancelled', () => abort.abort());
    try {
      const from = this.caller(call);
      const { name, inputJson } = call.request;
      const handler = this.#handlers.get(name);
      if (handler === undefined)
        throw new ShoalError(
          'operation-unknown',
          `The controller ${this.#deps.roster.self.name} doesn't offer ${name}`,
        );
      for await (const output of handler(JSON.parse(String(inputJson)) as never, { from, signal })) {
        if (signal.aborted) return;
        if (!call.write({ data: encode(output) })) await whenWritable(call, signal);
      }
      call.end();
    } catch (thrown) {
      call.emit('error', toServiceError(thrown));
    }
  }
}
