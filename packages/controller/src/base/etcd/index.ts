export { EtcdClient } from './client.js';
export type { CallOptions } from './connection.js';
export { EtcdStore } from './etcd-store.js';
export { type EtcdHealth, health } from './health.js';
export type { KeyValue } from './key-space.js';
export { observe } from './observe.js';
export { checkPrefix, claimPrefix } from './owner.js';
export type { Fence } from './writer.js';
