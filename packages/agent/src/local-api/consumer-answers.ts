import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { messageOf } from '@shoal/common';
import type { Consumers } from '../consumers/consumers.js';
import { isFromThisHost } from './release-answers.js';

/** /consumers/token/RULE or /consumers/limits/SERVICE */
const consumerPath = /^\/consumers\/(token|limits)\/([\w-]+)$/;
/** Enough for two limits of 10,000 consumers each, bytes. */
const largestBody = 8 * 2 ** 20;

/** Whether the consumers.lua of a load balancer on this host asks. */
export function asksAboutConsumers(request: IncomingMessage): boolean {
  const { url = '', headers } = request;
  return (
    consumerPath.test(url) && isFromThisHost(request) && Number(headers['content-length']) <= largestBody
  );
}

/**
 * The body is a token, and the answer `CONSUMER SECONDS`, or empty if it isn't valid. Or the body has lines `KEY LIMIT
 * PER-SECOND`, and the answer the rate to admit for each.
 */
export async function answerAboutConsumers(
  consumers: Pick<Consumers, 'verify' | 'allowances'>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const [, subject, name = ''] = consumerPath.exec(request.url ?? '') ?? [];
  try {
    const body = await text(request);
    if (subject === 'token') {
      const bearer = await consumers.verify(name, body);
      response.end(bearer ? `${bearer.consumer} ${bearer.seconds}` : '');
      return;
    }
    const uses = body.split('\n').map((line) => {
      const [key = '', limit, perSecond] = line.split(' ');
      return { key, limit: Number(limit) || 0, perSecond: Number(perSecond) || 0 };
    });
    response.end(
      consumers
        .allowances(name, uses)
        .map((rate) => rate.toFixed(3))
        .join('\n'),
    );
  } catch (thrown) {
    response.writeHead(503).end(messageOf(thrown));
  }
}
