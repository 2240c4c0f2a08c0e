export * from './api/access-text.js';
export * from './api/create-notice.js';
export {
  compareLines,
  cursorSeries,
  type LogPosition,
  logPosition,
  parseLogPosition,
} from './api/log-cursor.js';
export { memberView } from './api/member-view.js';
export type * from './api/notice-code.js';
export * from './api/notice-text.js';
export * from './api/only-reads.js';
export type { MigrationOptions, WayBackOptions } from './api/operations/inputs.js';
export type { StreamRequest, StreamResponse } from './api/operations/streams.js';
export type * from './api/operations.js';
export * from './api/outdated.js';
export * from './api/retry-text.js';
export * from './api/rollout-status.js';
export * from './api/scope.js';
export * from './api/update-advice.js';
export type * from './api/views.js';
export * from './artifacts/images/architecture.js';
export * from './artifacts/images/docker-archive.js';
export type * from './artifacts/images/image.js';
export * from './artifacts/images/image-repository.js';
export * from './artifacts/images/reference.js';
export * from './artifacts/packages/platform.js';
export * from './artifacts/packages/private-apt.js';
export * from './artifacts/packages/repository.js';
export * from './artifacts/upgrade/check-upload.js';
export * from './artifacts/upgrade/host-state.js';
export * from './artifacts/upgrade/package-keys.js';
export * from './artifacts/upgrade/package-signature.js';
export * from './artifacts/upgrade/staged-packages.js';
export * from './bans/ban-gossip.js';
export * from './bans/ban-keeper.js';
export * from './bans/ban-rules.js';
export * from './bans/ban-store.js';
export * from './bans/protected-networks.js';
export * from './base/compare-versions.js';
export { maxYamlDepth } from './base/config/compose-yaml.js';
export { formatPath, isSecretName } from './base/config/describe-mistake.js';
export * from './base/config/duration.js';
export * from './base/config/edit-yaml.js';
export * from './base/config/is-mapping.js';
export * from './base/config/nearest.js';
export * from './base/config/read-config.js';
export * from './base/config/secret-line.js';
export * from './base/config/set-in-yaml.js';
export * from './base/config/size.js';
export * from './base/config/validate.js';
export * from './base/config/validator.js';
export { type ValueEdit, withEdits } from './base/config/value-edits.js';
export { inlineYaml } from './base/config/write-yaml.js';
export * from './base/config/yaml-document.js';
export * from './base/config/yaml-leaves.js';
export * from './base/errors/coded-text.js';
export * from './base/errors/failure-texts.js';
export * from './base/errors/message-of.js';
export * from './base/errors/problems.js';
export * from './base/errors/reasons.js';
export * from './base/errors/shoal-error.js';
export * from './base/errors/spec-words.js';
export * from './base/errors/status.js';
export * from './base/files/disk-space.js';
export * from './base/files/file-parts.js';
export * from './base/files/lock-directory.js';
export * from './base/files/read-if-exists.js';
export * from './base/files/sha256.js';
export * from './base/files/tar-entries.js';
export * from './base/files/write-file-atomic.js';
export * from './base/graph-walks.js';
export * from './base/installation.js';
export { loadGrpc, loadYaml } from './base/lazy.js';
export * from './base/log/logger.js';
export * from './base/maps.js';
export * from './base/memoize.js';
export { readNetwork } from './base/network.js';
export * from './base/process/in-parallel.js';
export { runUntilSignal, type Stoppable } from './base/process/run-until-signal.js';
export * from './base/process/serial-queue.js';
export { type Lifecycle, ShutdownStack } from './base/process/shutdown-stack.js';
export { isPublicAddress } from './base/public-address.js';
export * from './base/text/copy-string.js';
export * from './base/text/decode-text.js';
export * from './base/text/escape-text.js';
export * from './base/text/json-object.js';
export * from './base/text/plain-text.js';
export * from './base/text/read-text.js';
export * from './base/time/backoff.js';
export * from './base/time/long-timer.js';
export * from './base/time/schedule.js';
export * from './base/time/time-left.js';
export * from './base/time/utc-time.js';
export * from './base/version.js';
export * from './base/version-skew.js';
export * from './license/clock/clock-offset.js';
export { createTrustedClock, leapHoldMs } from './license/clock/create-trusted-clock.js';
export * from './license/clock/describe-clock.js';
export * from './license/clock/read-clock.js';
export type * from './license/clock/trusted-clock.js';
export * from './license/features.js';
export * from './license/issue-license.js';
export * from './license/lease/lease.js';
export * from './license/lease/lease-tag.js';
export type * from './license/license.js';
export * from './license/license-actions.js';
export { defaultWarnDays, licenseFieldSchemas, readClaims } from './license/license-claims.js';
export * from './license/license-key.js';
export * from './license/license-refused.js';
export * from './license/license-status.js';
export * from './license/license-text.js';
export * from './license/tiers.js';
export * from './license/trust-list.js';
export type * from './license/trusted-license-keys.js';
export * from './license/verify-license.js';
export { timeNames, timeOfMembers } from './logs/log-lines/json-line.js';
export * from './logs/log-lines/line-count.js';
export * from './logs/log-lines/log-shipping.js';
export * from './logs/log-lines/parse-line.js';
export * from './logs/traffic/accept.js';
export * from './logs/traffic/grpc-status.js';
export * from './logs/traffic/intended.js';
export * from './logs/traffic/judge.js';
export * from './logs/traffic/judge-caller.js';
export { persistentFaults } from './logs/traffic/judge-persistent.js';
export { leastBad, leastRise, pairsOf } from './logs/traffic/judge-routes.js';
export * from './logs/traffic/new-answers.js';
export * from './logs/traffic/rehearsal.js';
export * from './logs/traffic/static-files.js';
export { divergence, riseOf, type Sample } from './logs/traffic/statistics.js';
export { countAt, farSlower, hungStep, showsWait, waitStep } from './logs/traffic/waits.js';
export * from './logs/traffic/window.js';
export { withCompiled } from './model/adapters/adapters.js';
export * from './model/adoption/found-program.js';
export * from './model/balancers/admin-access.js';
export { adminAccessOf } from './model/balancers/admin-networks.js';
export * from './model/balancers/balancers.js';
export * from './model/balancers/broken-consumers.js';
export * from './model/balancers/gateway-endpoints.js';
export * from './model/balancers/intended-changes.js';
export * from './model/balancers/list-routes.js';
export { readBalancerParams } from './model/balancers/read-params.js';
export * from './model/balancers/rule-bypasses.js';
export * from './model/balancers/test-route.js';
export * from './model/blueprint/action.js';
export type * from './model/blueprint/blueprint.js';
export * from './model/blueprint/blueprint-set.js';
export * from './model/blueprint/kind.js';
export * from './model/blueprint/report-limits.js';
export * from './model/blueprint/report-rows.js';
export * from './model/blueprint/step.js';
export * from './model/blueprint-loader/blueprint-archive.js';
export * from './model/blueprint-loader/blueprint-directory.js';
export * from './model/blueprint-loader/blueprint-files.js';
export { blueprintSchema } from './model/blueprint-loader/blueprint-schema.js';
export * from './model/blueprint-loader/lint-blueprint.js';
export * from './model/blueprint-loader/load-blueprints.js';
export * from './model/blueprint-loader/parse-blueprint.js';
export * from './model/blueprint-loader/released-hashes.js';
export * from './model/blueprint-loader/remembered-blueprints.js';
export * from './model/blueprint-loader/sample-params.js';
export * from './model/certificates/challenges.js';
export type { CertificateContext } from './model/certificates/check-certificates.js';
export * from './model/certificates/covers-host.js';
export * from './model/certificates/largest-files.js';
export * from './model/certificates/peer-name.js';
export * from './model/certificates/uses-crl.js';
export * from './model/compiler/compile-manifest.js';
export { compileSteps } from './model/compiler/compile-steps.js';
export { withImplied } from './model/compiler/implied.js';
export { offSitePlace, withOffSite } from './model/compiler/off-site.js';
export { placementOf } from './model/compiler/placement.js';
export * from './model/compiler/proxies.js';
export * from './model/compiler/rename-services.js';
export { dataDirectory, withSharedData } from './model/compiler/shared-data.js';
export * from './model/containers/container.js';
export { containerMistakes, containerSettingsSchema } from './model/containers/container-schema.js';
export * from './model/disruption/check-peers.js';
export * from './model/disruption/policy.js';
export * from './model/firewall/advice.js';
export * from './model/firewall/check-firewall.js';
export * from './model/firewall/closing-gate.js';
export * from './model/firewall/compile-policy.js';
export * from './model/firewall/exposure.js';
export * from './model/firewall/policy.js';
export * from './model/firewall/visitors.js';
export type { BlueprintKind } from './model/kinds/blueprint-kinds.js';
export { releasedByName } from './model/kinds/released-blueprints.js';
export { mainPort, mainPortIn } from './model/manifest/backend-ports.js';
export * from './model/manifest/change-ranks.js';
export * from './model/manifest/compressed-content.js';
export * from './model/manifest/dormant-services.js';
export type * from './model/manifest/host-task.js';
export {
  allowsMove,
  hasWritableVolumes,
  isNodeBound,
  moveAdvice,
  storeKinds,
} from './model/manifest/local-data.js';
export type * from './model/manifest/manifest.js';
export * from './model/manifest/manifest-content.js';
export * from './model/manifest/manifest-delta.js';
export * from './model/manifest/manifest-head.js';
export * from './model/manifest/needed-secrets.js';
export * from './model/manifest/node-list.js';
export * from './model/manifest/node-ranks.js';
export * from './model/manifest/original-names.js';
export * from './model/manifest/resolve-params.js';
export * from './model/manifest/same-names.js';
export { compileTasks, serviceVersion, taskOutputBytes, taskVerdict } from './model/manifest/tasks.js';
export { extraTimeOf, trialOverheadMs, usualStopMs } from './model/manifest/time-limits.js';
export * from './model/manifest/voters.js';
export * from './model/ports/check-ports.js';
export {
  gossipInbound,
  type InboundPort,
  isExposed,
  withImpliedPorts,
  withNetworkInbound,
} from './model/ports/inbound-ports.js';
export * from './model/ports/listening-port.js';
export * from './model/ports/manifest-inbound.js';
export * from './model/ports/parse-sockets.js';
export * from './model/ports/probe-host.js';
export * from './model/ports/spec-inbound.js';
export { type NodeWithAddress, SpecPorts } from './model/ports/spec-ports.js';
export { addressReferences, isCall, withImpliedNeeds } from './model/references/address-references.js';
export * from './model/references/calls.js';
export * from './model/references/certificate-references.js';
export { callOptionsSchema } from './model/references/check-calls.js';
export { databaseReferenceSchema } from './model/references/database-urls.js';
export { hideSecrets, plainSecretValues, secretHider } from './model/references/hide-secrets.js';
export { enclosingJoin, encodeSecret, withJoined } from './model/references/joined-texts.js';
export * from './model/references/key-references.js';
export { proxyTarget } from './model/references/local-proxy.js';
export { withReferencesAsText } from './model/references/parameters.js';
export { plainSecrets } from './model/references/plain-secrets.js';
export { backendPortWarnings } from './model/references/pool-ports.js';
export { type BalancerRoute, type Pool, routesOf } from './model/references/pools.js';
export { callHoldSeconds, proxyPort } from './model/references/proxy-port.js';
export * from './model/references/secret-uses.js';
export type { Edge, EdgeKind } from './model/references/service-edges.js';
export * from './model/references/service-graph.js';
export * from './model/references/service-secrets.js';
export * from './model/references/upload-references.js';
export { allowListOf, allowsNodes, withNodeAddresses } from './model/routing/admin-routes.js';
export * from './model/routing/consumers.js';
export * from './model/routing/forwarding.js';
export * from './model/routing/sites.js';
export { type BalancerTimeouts, balancerTimeouts } from './model/routing/timeouts.js';
export { type TracedRequest, traceRequest } from './model/routing/trace-request.js';
export * from './model/secrets/context.js';
export * from './model/secrets/redactor.js';
export * from './model/secrets/references.js';
export {
  openBytes,
  openText,
  type SealContext,
  sealBytes,
  sealKeyBytes,
  sealText,
} from './model/secrets/seal.js';
export * from './model/secrets/seal-for-node.js';
export * from './model/secrets/secret-name.js';
export * from './model/signing-keys/key-material.js';
export { withInheritedDefaults } from './model/spec/extends.js';
export * from './model/spec/gate-defaults.js';
export * from './model/spec/intern-services.js';
export * from './model/spec/key-settings.js';
export * from './model/spec/log-policy.js';
export * from './model/spec/original-names.js';
export * from './model/spec/parse-spec.js';
export * from './model/spec/placed-spec.js';
export * from './model/spec/rename-nodes.js';
export * from './model/spec/reverted-paths.js';
export { rolloutStrategies } from './model/spec/rollout-schema.js';
export * from './model/spec/rollout-settings.js';
export * from './model/spec/service-order.js';
export * from './model/spec/size-budget.js';
export * from './model/spec/spec.js';
export { specSchema } from './model/spec/spec-schema.js';
export * from './model/spec/spec-yaml.js';
export * from './model/spec-checks/blueprint-checks.js';
export * from './model/spec-checks/call-warnings.js';
export { checkEmailDomains } from './model/spec-checks/check-email-domains.js';
export { ephemeralConflicts, ephemeralProblems, labelWarnings } from './model/spec-checks/check-ephemeral.js';
export { localDataProblems } from './model/spec-checks/check-local-data.js';
export * from './model/spec-checks/check-plain-secrets.js';
export * from './model/spec-checks/check-spec.js';
export * from './model/spec-checks/check-targets.js';
export * from './model/spec-checks/check-units.js';
export * from './model/spec-checks/plain-links.js';
export * from './model/spec-checks/shared-users.js';
export { checkNewJson, swallowedKeyWarnings } from './model/spec-checks/swallowed-keys.js';
export { includedText } from './model/spec-folder/part-loader.js';
export * from './model/spec-folder/render-spec-folder.js';
export * from './model/spec-folder/spec-directory.js';
export type { FolderEntry, SpecFiles } from './model/spec-folder/spec-files.js';
export * from './model/template/condition.js';
export {
  announcedPort,
  type MainPorts,
  mainPortsOf,
  type PoolTarget,
  poolTarget,
  portEntries,
  portIn,
  withOwnPorts,
} from './model/template/member-ports.js';
export { withinNetworksFilter } from './model/template/networks-filter.js';
export * from './model/template/order-variables.js';
export * from './model/template/prefer-site.js';
export * from './model/template/render-template.js';
export * from './model/template/service-tags.js';
export * from './model/template/serving.js';
export {
  backendId,
  hasSurge,
  type SurgePorts,
  surgeEntryAs,
  surgeTag,
  withSurges,
} from './model/template/surge.js';
export * from './model/template/template-names.js';
export * from './model/template/used-variables.js';
export * from './wire/http/egress.js';
export * from './wire/http/proxy-rules.js';
export * from './wire/http/proxy-settings.js';
export * from './wire/identity/api-token.js';
export * from './wire/identity/ca-renewal.js';
export * from './wire/identity/canonical-json.js';
export * from './wire/identity/certificate-authority.js';
export { createKeyAndCsr, type KeyAndCsr } from './wire/identity/certificate-request.js';
export * from './wire/identity/cluster-id.js';
export * from './wire/identity/fetch-ca.js';
export * from './wire/identity/former-names.js';
export * from './wire/identity/gossip-key.js';
export * from './wire/identity/host-authorities.js';
export * from './wire/identity/join-token.js';
export * from './wire/identity/node-name.js';
export * from './wire/identity/principal.js';
export { certificateFingerprint } from './wire/identity/principal.js';
export * from './wire/identity/signing.js';
export * from './wire/identity/x509.js';
export * from './wire/proto/index.js';
export * from './wire/rpc/address.js';
export { isWildcard, reachedLocally } from './wire/rpc/address.js';
export * from './wire/rpc/channel-options.js';
export * from './wire/rpc/clock-error.js';
export * from './wire/rpc/connection-error.js';
export { ipv6OnlyAddress, outwardAddresses, withIPv6 } from './wire/rpc/ipv6-only.js';
export * from './wire/rpc/outcome-unknown.js';
export * from './wire/rpc/presented-chain.js';
export { routedAddress } from './wire/rpc/routed-address.js';
export * from './wire/rpc/server-name.js';
export * from './wire/rpc/service-error.js';
export * from './wire/rpc/when-writable.js';
export {
  type ControllerClaim,
  readClaim,
  readStatement,
  type SignedClaim,
  signStatement,
  supersedes,
} from './wire/takeover/claim.js';
export {
  type ClaimAnswer,
  type ClaimMessage,
  exchangeClaims,
  serveClaims,
} from './wire/takeover/exchange.js';
export * from './words/check-accepted.js';
export * from './words/index.js';
