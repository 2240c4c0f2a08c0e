import {
  type MethodDefinition,
  ServerInterceptingCall,
  type ServerInterceptor,
  type ServiceDefinition,
  status,
} from '@grpc/grpc-js';
import { ShoalError } from '@shoal/common';
import type { AnyOperation } from '../../records/feature/rows.js';
import { isForwarded } from '../front/forwarded-client.js';
import type { GrpcService } from '../link/grpc-server.js';
import { createOperationsHandlers, type OperationsHandlersDeps } from '../operations/grpc-handlers.js';
import { defaultStreamLimits, StreamLimiter } from '../operations/stream-limiter.js';
import { largestRequest } from '../operations/table.js';
import { buildApi } from './api.js';
import { decode } from './decode.js';
import { encode } from './encode.js';
import { withDetails } from './error-details.js';
import { fieldNumbers } from './field-numbers.js';
import type { Api, Method } from './model.js';
import { methodPath } from './names.js';

/** Like a request of `Call`, it names its operation. So it takes the same way through the controller. */
interface Request {
  readonly operation: string;
  readonly bytes: Buffer;
}

/** A typed method for each operation. Requests stay encoded until the leader knows the caller. */
export class TypedTransport {
  /** All methods of all services, by their operations. */
  readonly definition: ServiceDefinition;
  readonly #operations: readonly AnyOperation[];
  #api: Api | undefined;

  constructor(operations: readonly AnyOperation[]) {
    this.#operations = operations;
    this.definition = Object.fromEntries(operations.map((row) => [row.name, this.#define(row)]));
  }

  /** Built at the first use, so that it doesn't delay the start. */
  get api(): Api {
    this.#api ??= buildApi(this.#operations, fieldNumbers);
    return this.#api;
  }

  /** The methods with a leader's handlers. */
  service(deps: OperationsHandlersDeps): GrpcService {
    const { Call, Watch } = createOperationsHandlers(deps, {
      streams: new StreamLimiter(defaultStreamLimits),
      write: (operation, output) => encode(this.#method(operation).response, output),
      read: ({ operation, bytes }: Request) => {
        if (bytes.length <= largestRequest) return decode(this.#method(operation).request, bytes);
        throw new ShoalError(
          'body-too-large',
          `The request has ${bytes.length} bytes; expected at most ${largestRequest / 2 ** 20} MiB`,
        );
      },
    });
    const handlers = Object.fromEntries(
      this.#operations.map(({ name, stream }) => [name, stream ? Watch : Call]),
    );
    return { definition: this.definition, handlers };
  }

  /** Gives errors their standard form, on the controller that has the client's connection. */
  interceptor(): ServerInterceptor {
    const operations = new Map(this.#operations.map(({ name }) => [methodPath(name), name]));
    return ({ path }, call) => {
      const operation = operations.get(path);
      if (operation === undefined) return call as ServerInterceptingCall;
      let isRelayed = false;
      return new ServerInterceptingCall(call, {
        start: (next) =>
          next({
            onReceiveMetadata(metadata, pass) {
              isRelayed = isForwarded(metadata);
              pass(metadata);
            },
          }),
        sendStatus: (sent, next) =>
          next(
            sent.code === status.OK || isRelayed ? sent : withDetails(sent, this.#method(operation).request),
          ),
      });
    };
  }

  #method(operation: string): Method {
    return this.api.methods.get(operation) as Method;
  }

  #define({
    name: operation,
    stream,
  }: AnyOperation): MethodDefinition<Request, Buffer | { outputJson: Buffer }> {
    return {
      path: methodPath(operation),
      requestStream: false,
      responseStream: stream,
      requestSerialize: ({ bytes }) => bytes,
      requestDeserialize: (bytes) => ({ operation, bytes }),
      // JSON: a follower has answered by itself.
      responseSerialize: (response) =>
        Buffer.isBuffer(response)
          ? response
          : encode(this.#method(operation).response, JSON.parse(String(response.outputJson))),
      responseDeserialize: (bytes) => bytes,
    };
  }
}
