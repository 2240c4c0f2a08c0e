export { startEtcd } from './base/etcd/etcd.test.support.js';
export { EtcdLeaders } from './base/etcd/leaders.test.support.js';
export { storeContract } from './base/store/contract.test.support.js';
export { LicensingLeaders } from './fleet/license/licensing-leaders.test.support.js';
export { killAtEachTransition, killAtRandom } from './fleet/rollout/crash.test.support.js';
export { scenarios } from './fleet/rollout/crash-scenarios.test.support.js';
