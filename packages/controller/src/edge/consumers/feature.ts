import type { ConsumerOperations, Logger } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { Consumers, type ConsumersDeps } from './consumers.js';

export interface OperationDeps {
  readonly consumers: Pick<Consumers, 'list' | 'create' | 'rotate' | 'revoke'>;
}

/** A key opens every route that admits all consumers, so callers with a scope get none of these. */
const operations: Rows<ConsumerOperations, OperationDeps> = {
  'consumer.list': {
    summary: 'List the consumers of APIs, with their keys and last use',
    role: 'viewer',
    http: { method: 'GET', path: '/consumers' },
    run: (input, { parts }) => parts.consumers.list(input),
  },
  'consumer.create': {
    summary: 'Create consumers with API keys; the keys are returned only once',
    role: 'operator',
    http: { method: 'POST', path: '/consumers' },
    audit: { input: (input) => input },
    run: ({ names }, { parts, actor }) => parts.consumers.create(names, actor.name),
  },
  'consumer.rotate': {
    summary: 'Give a consumer a new API key; the old one works for an overlap',
    role: 'operator',
    http: { method: 'POST', path: '/consumers/:name/rotate' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.consumers.rotate(input, actor.name),
  },
  'consumer.revoke': {
    summary: "End all of a consumer's API keys immediately",
    role: 'operator',
    http: { method: 'POST', path: '/consumers/:name/revoke' },
    audit: { input: (input) => input },
    run: ({ name }, { parts }) => parts.consumers.revoke(name),
  },
};

/** The named clients of APIs. */
export const consumers = feature({
  name: 'consumers',
  operations,
  open(deps: ConsumersDeps & { readonly logger: Logger }) {
    const consumers = new Consumers(deps);
    // A recovery may have merged what nodes kept into the store.
    deps.nodes.holds.onReleased(() => {
      consumers.load().catch((err: unknown) => deps.logger.error({ err }, 'consumers not read again'));
    });
    const running = { start: () => consumers.load(), stop: () => consumers.sender.stop() };
    return { parts: { consumers }, running, notices: () => consumers.sender.notices() };
  },
});
