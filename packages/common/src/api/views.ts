/*
 * What the controller's operations return. The JSON Schemas of these types are generated from them, with the
 * comments as descriptions: run `npm run gen` after a change.
 */

export type * from '../artifacts/images/image-views.js';
export type * from '../artifacts/packages/package-views.js';
export type * from '../base/errors/notice.js';
export type * from '../base/numbers.js';
export type * from '../model/adoption/adoption-views.js';
export type * from '../model/blueprint/report-views.js';
export type * from '../model/certificates/acme-views.js';
export type * from '../model/certificates/certificate-views.js';
export type * from '../model/ports/probe-view.js';
export type * from '../model/routing/route-views.js';
export type * from '../model/template/member-view.js';
export type * from '../wire/identity/gossip-key-state.js';
export type * from './views/add-host-views.js';
export type * from './views/addition-views.js';
export type * from './views/alert-views.js';
export type * from './views/api-token-views.js';
export type * from './views/audit-views.js';
export type * from './views/backup-views.js';
export type * from './views/ban-views.js';
export type * from './views/blueprint-views.js';
export type * from './views/cli-login-views.js';
export type * from './views/cluster-views.js';
export type * from './views/consumer-views.js';
export type * from './views/controller-view.js';
export type * from './views/error-view.js';
export type * from './views/event-views.js';
export type * from './views/firewall-views.js';
export type * from './views/git-views.js';
export type * from './views/gossip-key-views.js';
export type * from './views/host-check-views.js';
export type * from './views/license-views.js';
export type * from './views/maintenance-views.js';
export type * from './views/network-views.js';
export type * from './views/node-views.js';
export type * from './views/operation-views.js';
export type * from './views/recovery-views.js';
export type * from './views/release-views.js';
export type * from './views/revision-views.js';
export type * from './views/rollout-views.js';
export type * from './views/second-factor-views.js';
export type * from './views/service-control-views.js';
export type * from './views/setting-views.js';
export type * from './views/signing-key-views.js';
export type * from './views/task-views.js';
export type * from './views/topology-views.js';
export type * from './views/traffic-views.js';
export type * from './views/under-attack-views.js';
export type * from './views/upgrade-views.js';
export type * from './views/upload-views.js';
export type * from './views/user-views.js';
