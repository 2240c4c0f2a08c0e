export { type CheckOptions, checkHosts } from './check-hosts.js';
export type { CheckCluster } from './measure-paths.js';
