import { type ErrorReason, errorStatus, type Logger, ShoalError } from '@shoal/common';
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify';
import { defect } from '../operations/dispatcher.js';

/** Anything thrown, as the caller may see it. The message of an unexpected error stays in the log. */
export function publicError(thrown: unknown): ShoalError {
  return ShoalError.is(thrown) ? thrown : (fromFastify(thrown) ?? defect(thrown));
}

/** Reasons for requests that Fastify refuses, by HTTP status. */
const refusals: Readonly<Record<number, ErrorReason>> = {
  413: 'body-too-large',
  415: 'content-type-unsupported',
};

function fromFastify(thrown: unknown): ShoalError | undefined {
  const { statusCode, message } = thrown as Partial<FastifyError>;
  if (statusCode === undefined || statusCode < 400 || statusCode >= 500) return undefined;
  const reason = refusals[statusCode] ?? 'request-malformed';
  return new ShoalError(reason, message ?? 'The request is malformed', { cause: thrown });
}

/** Sends the error as JSON (`ErrorView`), with the HTTP status of its code. */
export function createErrorHandler(
  logger: Logger,
): (thrown: unknown, request: FastifyRequest, reply: FastifyReply) => FastifyReply {
  return (thrown, request, reply) => {
    const error = publicError(thrown);
    if (error.code === 'internal' && !ShoalError.is(thrown)) {
      logger.error(
        { err: thrown, method: request.method, route: request.routeOptions.url },
        'request failed',
      );
    }
    const { statusCode = 0 } = thrown as Partial<FastifyError>;
    const status = statusCode in refusals ? statusCode : errorStatus[error.code].http;
    return reply.code(status).send({ error: error.toJSON() });
  };
}
