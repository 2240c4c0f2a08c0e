import type { NodeView } from '../api/views/node-views.js';

const milder: readonly NodeView['status'][] = ['ok', 'drifted', 'behind'];

/** The status that people see. `status` only knows what the node reports, and not what its clients get. */
export function nodeVerdict({ status, failing }: Pick<NodeView, 'status' | 'failing'>): NodeView['status'] {
  return failing !== undefined && milder.includes(status) ? 'unhealthy' : status;
}
