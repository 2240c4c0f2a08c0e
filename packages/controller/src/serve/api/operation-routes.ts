import { ShoalError } from '@shoal/common';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { beginIteration } from '../../base/store/begin-iteration.js';
import type { Authentication } from '../../people/access/authentication.js';
import { sameRights } from '../../people/access/rights.js';
import { type AnyOperation, restPrefix } from '../../records/feature/rows.js';
import { idempotencyHeader } from '../../records/idempotency/parse-key.js';
import type { Dispatcher } from '../operations/dispatcher.js';
import { openApiDocument } from '../operations/openapi.js';
import type { StreamLimiter } from '../operations/stream-limiter.js';
import { largestRequest } from '../operations/table.js';
import { requiredActor } from './authentication.js';
import { sendEvents } from './event-stream.js';
import { inputOf } from './request-input.js';

/** What the routes need. */
export interface OperationRoutesDeps {
  readonly dispatcher: Dispatcher;
  readonly authentication: Authentication;
  readonly streams: StreamLimiter;
  readonly heartbeatMs: number;
  readonly headers: Readonly<Record<string, string>>;
}

/** How long a stream may take to fail with an HTTP status. After that, it starts. */
const refusalMs = 100;

/** Adds a route for each operation, and one for the OpenAPI document. */
export function addOperationRoutes(app: FastifyInstance, deps: OperationRoutesDeps): void {
  const { operations } = deps.dispatcher;
  for (const row of operations) {
    app.route({
      method: row.http.method,
      url: `${restPrefix}${row.http.path}`,
      bodyLimit: largestRequest,
      handler: row.stream
        ? (request, reply) => answerStream(row, request, reply, deps)
        : (request, reply) => answerOnce(row, request, reply, deps),
    });
  }
  app.get(`${restPrefix}/openapi.json`, async () => openApiDocument(operations));
}

async function answerOnce(
  row: AnyOperation,
  request: FastifyRequest,
  reply: FastifyReply,
  { dispatcher }: OperationRoutesDeps,
): Promise<unknown> {
  const abort = new AbortController();
  reply.raw.once('close', () => abort.abort());
  const key = request.headers[idempotencyHeader]?.toString();
  return dispatcher.call(row.name, inputOf(row, request), requiredActor(request), abort.signal, key);
}

async function answerStream(
  row: AnyOperation,
  request: FastifyRequest,
  reply: FastifyReply,
  deps: OperationRoutesDeps,
): Promise<FastifyReply> {
  const { dispatcher, authentication, streams, heartbeatMs, headers } = deps;
  const actor = requiredActor(request);
  const abort = new AbortController();
  const leave = streams.enter(actor.name, abort);
  reply.raw.once('close', () => abort.abort());
  try {
    const outputs = dispatcher.watch(row.name, inputOf(row, request), actor, abort.signal);
    const begun = await begin(outputs);
    reply.hijack();
    await sendEvents(reply.raw, begun, {
      abort,
      heartbeatMs,
      headers,
      stillAllowed: async () => {
        const current = await authentication.actorOf(request, { touch: false });
        // Without an error, so that the client reconnects with its new rights.
        if (current !== undefined && !sameRights(current, actor)) abort.abort();
        return current !== undefined;
      },
    });
    return reply;
  } finally {
    abort.abort();
    leave();
  }
}

/** Waits a moment for the first output, so that a refused request gets the HTTP status of its error. */
async function begin(outputs: AsyncIterable<unknown>): Promise<AsyncIterable<unknown>> {
  const { first, whole } = beginIteration(outputs);
  let timer: NodeJS.Timeout | undefined;
  const silence = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, refusalMs);
  });
  try {
    await Promise.race([first, silence]);
  } finally {
    clearTimeout(timer);
  }
  return whole;
}

/** The error for an unknown route. */
export function noSuchRoute(request: FastifyRequest): ShoalError {
  return new ShoalError('route-unknown', `There is no route ${request.method} ${request.url.split('?')[0]}`, {
    hint: `${restPrefix}/openapi.json lists all routes`,
  });
}
