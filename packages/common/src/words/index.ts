/**
 * Texts that the command, the controller and the console share (`@shoal/common/words`). This module only
 * imports what works in browsers.
 */

export { scopeListHas } from '../api/scope.js';
export * from '../base/config/is-mapping.js';
export { withoutJsonComments } from '../base/config/json-comments.js';
export * from '../base/maps.js';
export * from '../base/text/listed.js';
export * from '../base/text/typed-text.js';
export { logTypeOf } from '../logs/log-search/log-type.js';
export { grpcStatusOf } from '../logs/traffic/grpc-status.js';
export { schemaAt } from '../model/blueprint/schema-places.js';
export {
  isCredential,
  isSecretVariable,
  secretCounterpart,
  takesSecrets,
} from '../model/secrets/secret-variable.js';
export { rolloutSettings } from '../model/spec/rollout-settings.js';
export * from './alike-nodes.js';
export * from './audit-words.js';
export * from './backup-words.js';
export * from './capitalized.js';
export * from './cause-words.js';
export * from './container-metrics.js';
export * from './drained-words.js';
export * from './drill-words.js';
export * from './escape-invisible.js';
export * from './failure-reason.js';
export * from './fixed-certificates.js';
export * from './history-words.js';
export * from './intended-words.js';
export * from './latency-text.js';
export * from './log-words.js';
export * from './long-text.js';
export * from './maintenance-words.js';
export * from './node-verdict.js';
export * from './parameter-rows.js';
export * from './placement-rows.js';
export * from './report-words.js';
export * from './rights-text.js';
export * from './rollout-words.js';
export * from './service-changes.js';
export * from './service-metrics.js';
export * from './silenced-alerts.js';
export * from './status-classes.js';
export * from './task-words.js';
export * from './token-purpose.js';
export * from './upgrade-words.js';
export * from './way-back.js';
