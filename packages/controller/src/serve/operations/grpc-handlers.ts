import type { EventEmitter } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import type { ServerUnaryCall, ServerWritableStream, sendUnaryData } from '@grpc/grpc-js';
import {
  type OperationRequest__Output,
  type OperationResponse,
  type OperationsHandlers,
  ShoalError,
  toServiceError,
  whenWritable,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { sameRights } from '../../people/access/rights.js';
import { idempotencyHeader } from '../../records/idempotency/parse-key.js';
import type { Dispatcher } from './dispatcher.js';
import type { StreamLimiter } from './stream-limiter.js';

/** Any call of the gRPC service. */
export type OperationsCall =
  | ServerUnaryCall<OperationRequest__Output, OperationResponse>
  | ServerWritableStream<OperationRequest__Output, OperationResponse>;

/** What the gRPC service needs. */
export interface OperationsHandlersDeps {
  readonly dispatcher: Dispatcher;
  /** Identifies the caller, or throws why it is refused. */
  readonly identify: (call: OperationsCall) => Promise<Actor>;
}

/** How often the caller of an open stream is identified again, ms. */
const recheckMs = 5000;

/** How a transport's messages contain inputs and outputs. */
export interface Format<Request> {
  read(request: Request): unknown;
  write(operation: string, output: unknown): object;
  /** Default: unlimited. */
  readonly streams?: StreamLimiter;
}

const json: Format<OperationRequest__Output> = {
  read({ inputJson }) {
    if (inputJson.length === 0) return {};
    try {
      return JSON.parse(inputJson.toString('utf8'));
    } catch (cause) {
      throw new ShoalError('request-not-json', 'The input is not valid JSON', { cause });
    }
  },
  write: (_operation, output) => ({ outputJson: Buffer.from(JSON.stringify(output)) }),
};

function abortWith(call: EventEmitter): AbortController {
  const abort = new AbortController();
  call.once('cancelled', () => abort.abort());
  return abort;
}

/** Rejects when the credential has ended, its rights have changed, or `signal` aborts. */
async function keepChecking(
  identify: () => Promise<Actor>,
  first: Actor,
  signal: AbortSignal,
): Promise<never> {
  do await pause(recheckMs, undefined, { signal, ref: false });
  while (sameRights(first, await identify()));
  throw new ShoalError('stream-rights-changed', 'Your rights have changed', {
    hint: 'Run the command again.',
  });
}

/** The implementation of the service `shoal.v1.Operations`, or with another format of the typed methods. */
export function createOperationsHandlers(
  deps: OperationsHandlersDeps,
  format: Format<{ readonly operation: string }> = json,
): OperationsHandlers {
  const { dispatcher, identify } = deps;

  const answer = async (
    call: ServerUnaryCall<OperationRequest__Output, OperationResponse>,
  ): Promise<OperationResponse> => {
    const { signal } = abortWith(call);
    const actor = await identify(call);
    const { operation } = call.request;
    const key = call.metadata.get(idempotencyHeader)[0]?.toString();
    return format.write(
      operation,
      await dispatcher.call(operation, format.read(call.request), actor, signal, key),
    );
  };

  const stream = async (
    call: ServerWritableStream<OperationRequest__Output, OperationResponse>,
  ): Promise<void> => {
    const abort = abortWith(call);
    const fail = (thrown: unknown): void => {
      if (!abort.signal.aborted) call.emit('error', toServiceError(thrown));
      abort.abort();
    };
    try {
      const actor = await identify(call);
      abort.signal.throwIfAborted();
      const leave = format.streams?.enter(actor.name, abort);
      abort.signal.addEventListener('abort', () => leave?.());
      keepChecking(() => identify(call), actor, abort.signal).catch(fail);
      const outputs = dispatcher.watch(
        call.request.operation,
        format.read(call.request),
        actor,
        abort.signal,
      );
      for await (const output of outputs) {
        if (abort.signal.aborted) return;
        if (!call.write(format.write(call.request.operation, output))) await whenWritable(call, abort.signal);
      }
      if (!abort.signal.aborted) call.end();
    } catch (thrown) {
      fail(thrown);
    } finally {
      abort.abort();
    }
  };

  return {
    Call: (call, callback: sendUnaryData<OperationResponse>) => {
      answer(call).then(
        (response) => callback(null, response),
        (thrown: unknown) => callback(toServiceError(thrown)),
      );
    },
    Watch: (call) => {
      void stream(call);
    },
  };
}
