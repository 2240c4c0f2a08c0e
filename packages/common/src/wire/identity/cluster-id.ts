import { randomBytes } from 'node:crypto';

/** Pattern of a cluster id: 20 characters from `0-9a-f`. */
export const clusterIdPattern = '[0-9a-f]{20}';

/** Creates a random cluster id. */
export function newClusterId(): string {
  return randomBytes(10).toString('hex');
}
