import type { LinkClient } from '@shoal/common';
import type { TaskHandler } from '../maintenance/task-handler.js';
import type { ClusterOptions } from './options.js';

/** The kinds of maintenance that this agent can do. `client`: that of the open link. */
export function taskHandlers(
  _options: ClusterOptions,
  _client: () => LinkClient | undefined,
): Record<string, TaskHandler> {
  const handlers: Record<string, TaskHandler> = {};
  return handlers;
}
