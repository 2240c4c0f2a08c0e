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

/** Any call of the gRPC service. */
export type OperationsCall =
  | ServerUnaryCall<OperationRequest__Output, OperationResponse>
  | ServerWritableStream<OperationRequest__Output, OperationResponse>;

/** What the gRPC service needs. */
export interface OperationsHandlersComponents {
  readonly dispatcher: Dispatcher;
  /** Identifies the caller, or throws why it is refused. */
  readonly identify: (call: OperationsCall) => Promise<Actor>;
}

/** How often the caller of an open stream is identified again, ms. */
const recheckMs = 5000;

function inputOf(request: OperationRequest__Output): unknown {
  if (request.inputJson.length === 0) return {};
  try {
    return JSON.parse(request.inputJson.toString('utf8'));
  } catch (cause) {
    throw new ShoalError('request-not-json', 'The input is not valid JSON', { cause });
  }
}

function respond(output: unknown): OperationResponse {
  return { outputJson: Buffer.from(JSON.stringify(output)) };
}

function abortWith(call: OperationsCall): AbortController {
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

/** The implementation of the service `shoal.v1.Operations`. */
export function createOperationsHandlers(components: OperationsHandlersComponents): OperationsHandlers {
  const { dispatcher, identify } = components;

  const answer = async (
    call: ServerUnaryCall<OperationRequest__Output, OperationResponse>,
  ): Promise<OperationResponse> => {
    const { signal } = abortWith(call);
    const actor = await identify(call);
    const key = call.metadata.get(idempotencyHeader)[0]?.toString();
    return respond(await dispatcher.call(call.request.operation, inputOf(call.request), actor, signal, key));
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
      keepChecking(() => identify(call), actor, abort.signal).catch(fail);
      const outputs = dispatcher.watch(call.request.operation, inputOf(call.request), actor, abort.signal);
      for await (const output of outputs) {
        if (abort.signal.aborted) return;
        if (!call.write(respond(output))) await whenWritable(call, abort.signal);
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
