export { admin, agents, apply, ended, fixture, options, specOf } from '../controller.test.support.js';
export { type ControllersOptions, startControllers } from '../controllers.test.support.js';
export { createIssuer } from './etcd/certificates.test.support.js';
export { startEtcd } from './etcd/etcd.test.support.js';
export { startRelay } from './etcd/relay.test.support.js';
