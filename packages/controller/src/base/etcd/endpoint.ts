import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext } from 'node:tls';
import { ChannelCredentials, Client, Metadata } from '@grpc/grpc-js';
import type { Credentials } from './credentials.js';
import { isStaleToken } from './errors.js';
import { type Answers, type Method, wireOf } from './wire.js';

function connect(url: string, { ca, cert, key }: Credentials): Client {
  const { protocol, hostname } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, '');
  const isSecure = protocol === 'https:';
  const security = isSecure
    ? ChannelCredentials.createFromSecureContext(createSecureContext({ ca, cert, key }), {
        checkServerIdentity: (_name, presented) => checkServerIdentity(host, presented),
      })
    : ChannelCredentials.createInsecure();
  return new Client(`dns:${url.split('/')[2]}`, security, {
    // TLS doesn't allow an IP address as server name. The certificate is still checked against the address.
    ...(isSecure && isIP(host) !== 0 && { 'grpc.ssl_target_name_override': 'etcd' }),
    'grpc.enable_http_proxy': 0,
    'grpc.enable_retries': 0,
    'grpc.enable_channelz': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.max_receive_message_length': -1,
    'grpc.initial_reconnect_backoff_ms': 200,
    'grpc.max_reconnect_backoff_ms': 1000,
    'grpc.dns_min_time_between_resolutions_ms': 2000,
    'grpc.keepalive_time_ms': 10_000,
    'grpc.keepalive_timeout_ms': 5000,
  });
}

/** How to send a request. */
export interface SendOptions {
  readonly signal?: AbortSignal;
  /** The member answers from its own data. That needs no quorum, but the data may be outdated. */
  readonly local?: boolean;
}

/** The connection to one member of etcd. Its calls throw gRPC's errors. */
export class Endpoint {
  readonly url: string;
  readonly #grpc: Client;
  readonly #login: object | undefined;
  readonly #calls = new Set<() => void>();
  #token: string | undefined;

  constructor(url: string, credentials: Credentials, user: string | undefined) {
    this.url = url;
    this.#grpc = connect(url, credentials);
    this.#login = user === undefined ? undefined : { user, password: credentials.password };
  }

  /** Sends a request, after logging in if necessary. */
  async call<M extends Method>(
    method: M,
    request: object,
    timeoutMs: number,
    options: SendOptions = {},
  ): Promise<Answers[M]> {
    const deadline = Date.now() + timeoutMs;
    if (this.#login === undefined) return this.#send(method, request, deadline, options);
    try {
      if (this.#token !== undefined) return await this.#send(method, request, deadline, options);
    } catch (thrown) {
      if (!isStaleToken(thrown)) throw thrown;
    }
    this.#token = (await this.#send('Auth/Authenticate', this.#login, deadline, options)).token;
    return this.#send(method, request, deadline, options);
  }

  /** Watches a range. Resolves at the first change, when the watch fails, or after the timeout. */
  changed(start: object, timeoutMs: number, signal: AbortSignal): Promise<void> {
    const method = 'Watch/Watch';
    const deadline = Date.now() + timeoutMs;
    const stream = this.#grpc.makeBidiStreamRequest(...wireOf(method), this.#metadata(method), { deadline });
    stream.on(
      'status',
      this.#track(() => stream.cancel(), signal),
    );
    stream.on('data', ({ canceled, events }: Answers[typeof method]) => {
      if (canceled || events.length > 0) stream.cancel();
    });
    stream.write({ start });
    return new Promise((resolve) => stream.on('error', () => resolve()).on('end', resolve));
  }

  /** Cancels the calls in progress. */
  close(): void {
    for (const cancel of this.#calls) cancel();
    this.#grpc.close();
  }

  #send<M extends Method>(
    method: M,
    request: object,
    deadline: number,
    options: SendOptions = {},
  ): Promise<Answers[M]> {
    return new Promise((resolve, reject) => {
      const call = this.#grpc.makeUnaryRequest(
        ...wireOf(method),
        request,
        this.#metadata(method, options.local),
        { deadline },
        (error, answer) => (answer === undefined ? reject(error) : resolve(answer)),
      );
      call.on(
        'status',
        this.#track(() => call.cancel(), options.signal),
      );
    });
  }

  /** Lets the signal and `close` cancel a call, until the returned function is called. */
  #track(cancel: () => void, signal: AbortSignal | undefined): () => void {
    this.#calls.add(cancel);
    signal?.addEventListener('abort', cancel);
    return () => {
      this.#calls.delete(cancel);
      signal?.removeEventListener('abort', cancel);
    };
  }

  #metadata(method: Method, local = false): Metadata {
    const metadata = new Metadata();
    // With this, a member that is cut off from the others refuses at once instead of letting the call wait.
    if (!local) metadata.set('hasleader', 'true');
    if (this.#token !== undefined && method !== 'Auth/Authenticate') metadata.set('token', this.#token);
    return metadata;
  }
}
