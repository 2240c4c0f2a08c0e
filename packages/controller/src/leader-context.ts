import { type ClockReading, loadTrustedLicenseKeys, readClock, type ShutdownStack } from '@shoal/common';
import { configFileOf } from './base/config/config-reader.js';
import type { Leadership } from './base/roster/leadership.js';
import { configFormat } from './config.js';
import type { FeatureContext } from './feature-context.js';
import { revisionsInUse } from './fleet/rollout/revisions-in-use.js';
import { pauseOnLapse } from './fleet/takeover/pause-on-lapse.js';
import { openCore } from './leader-core.js';
import { openLeaderGossip } from './leader-gossip.js';
import { createTakeover } from './leader-takeover.js';
import { Timeline } from './observe/timeline/timeline.js';
import { consoleAddressOf } from './people/access/console-address.js';
import type { ProcessModules } from './process-modules.js';
import { balancingOf } from './serve/status/service-backends.js';

/** The context of features, without what needs all of them. */
export type LeaderContext = Omit<
  FeatureContext,
  'alertCodes' | 'conditions' | 'statusNotices' | 'causes' | 'operations'
> &
  Pick<ProcessModules, 'config'>;

/** Opens what is wired by hand: gossip, core, timeline and the controller's role. */
export async function openLeaderContext(
  modules: ProcessModules,
  leadership: Leadership,
  stops: ShutdownStack,
): Promise<LeaderContext> {
  const { config, options, cluster, roster, history, exports, etcdId, logger, now } = modules;
  const base = {
    config,
    cluster,
    roster,
    logger,
    now,
    uploadReplicas: modules.uploadReplicas,
    ...(await openLeaderGossip(modules, leadership, stops)),
  };
  const startedAt = now();
  const telemetry = history.lead();
  const core = await openCore(
    {
      ...base,
      logs: telemetry.logs,
      repository: options.packageDirectories?.repository,
      gossipKeySettleMs: options.gossipKeySettleMs,
      trustedLicenseKeys: options.trustedLicenseKeys ?? (await loadTrustedLicenseKeys()),
      readClock: clockOf(modules),
    },
    stops,
  );
  const { nodes, holds, rollouts, manifests } = core;
  const parts = { ...base, ...core, ...telemetry };
  modules.sites.of = (node) => nodes.place(node)?.site;
  const timeline = await Timeline.open({
    ...parts,
    leader: roster?.self.name,
    retention: config.retention.events,
  });
  stops.add('timeline', () => timeline.stop());
  core.maintenance.onEvent((event) => timeline.add(event));
  const takeover = await createTakeover({ ...parts, etcdId, timeline });
  stops.add('takeover', () => takeover.stop());
  const unsubscribe = roster?.onChange(() => takeover.followersChanged());
  stops.add('addresses of followers', () => unsubscribe?.());
  stops.add('pauses', pauseOnLapse(leadership, { holds, membership: base.membership, takeover }));
  const isLeading = () => takeover.role === 'active' && leadership.isHeld();
  return {
    ...parts,
    history,
    exports,
    proxy: config.proxy,
    configFile: configFileOf(options),
    readSettings: () => configFormat.written(options),
    packageDirectories: options.packageDirectories,
    consoleAddress: consoleAddressOf(config),
    serverCertificate: modules.serverCertificate,
    consoleCertificate: modules.servers.consoleCertificate,
    startedAt,
    timeline,
    takeover,
    isLeading,
    isPaused: () => !isLeading() || holds.isHeld,
    revisionsInUse: (service) => revisionsInUse(rollouts, manifests, service),
    places: () => nodes.places(),
    async balancing(traffic) {
      const content = await rollouts.versions.presentContent();
      return content && balancingOf({ ...content, nodes: nodes.views(), traffic, metrics: [] });
    },
  };
}

/** A wall clock from a test is assumed to be correct. */
function clockOf({ options, now }: ProcessModules): () => ClockReading {
  return options.now === undefined
    ? () => ({ ...readClock(), wall: now() })
    : () => ({ wall: now(), bootId: 'test', bootTime: now() });
}
