export { startEtcd } from './etcd/etcd.test.support.js';
export { EtcdLeaders } from './etcd/leaders.test.support.js';
export { LicensingLeaders } from './license/licensing-leaders.test.support.js';
export { killAtEachTransition, killAtRandom } from './rollout/crash.test.support.js';
export { scenarios } from './rollout/crash-scenarios.test.support.js';
export { storeContract } from './store/contract.js';
