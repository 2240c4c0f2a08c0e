export { type PlannedRemoval, type RemovalCluster, type RemovalResult, removeHosts } from './remove-hosts.js';
