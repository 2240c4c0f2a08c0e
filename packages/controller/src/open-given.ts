import { type ClockReading, loadTrustedLicenseKeys, readClock, type ShutdownStack } from '@shoal/common';
import { configFileOf } from './base/config/config-reader.js';
import type { Leadership } from './base/roster/leadership.js';
import { configFormat } from './config.js';
import { createTakeover } from './create-takeover.js';
import { revisionsInUse } from './fleet/rollout/revisions-in-use.js';
import type { Foundation } from './foundation.js';
import type { FeatureContext } from './given.js';
import { openLeaderBase } from './leader-base.js';
import { Timeline } from './observe/timeline/timeline.js';
import { pauseOnLapse } from './pause-on-lapse.js';
import { balancingOf } from './serve/status/service-backends.js';
import { openState } from './state.js';
import { consoleAddressOf } from './surroundings.js';

/** Opens what is wired by hand: gossip, state, timeline and the controller's role. */
export async function openGiven(
  foundation: Foundation,
  leadership: Leadership,
  stops: ShutdownStack,
): Promise<Omit<FeatureContext, 'conditions' | 'operations'> & Pick<Foundation, 'config'>> {
  const { config, options, cluster, roster, history, exports, etcdId, logger, now } = foundation;
  const base = {
    config,
    cluster,
    roster,
    logger,
    now,
    uploadReplicas: foundation.uploadReplicas,
    ...(await openLeaderBase(foundation, leadership, stops)),
  };
  const startedAt = now();
  const telemetry = history.lead();
  const state = await openState(
    {
      ...base,
      repository: options.packageDirectories?.repository,
      gossipKeySettleMs: options.gossipKeySettleMs,
      trustedLicenseKeys: options.trustedLicenseKeys ?? (await loadTrustedLicenseKeys()),
      readClock: clockOf(foundation),
    },
    stops,
  );
  const { nodes, holds, rollouts, manifests } = state;
  const parts = { ...base, ...state, ...telemetry };
  foundation.sites.of = (node) => nodes.place(node)?.site;
  const timeline = await Timeline.open({
    ...parts,
    leader: roster?.self.name,
    retention: config.retention.events,
  });
  stops.add('timeline', () => timeline.stop());
  state.maintenance.onEvent((event) => timeline.add(event));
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
    serverCertificate: foundation.serverCertificate,
    consoleCertificate: foundation.servers.consoleCertificate,
    startedAt,
    timeline,
    takeover,
    isLeading,
    isPaused: () => !isLeading() || holds.isHeld,
    revisionsInUse: () => revisionsInUse(rollouts, manifests),
    places: () => nodes.places(),
    async balancing(traffic) {
      if (rollouts.head.latest === 0) return undefined;
      const content = await manifests.content(rollouts.head.latest);
      return balancingOf({ ...content, nodes: nodes.views(), traffic, metrics: [] });
    },
  };
}

/** A wall clock from a test is assumed to be correct. */
function clockOf({ options, now }: Foundation): () => ClockReading {
  return options.now === undefined
    ? () => ({ ...readClock(), wall: now() })
    : () => ({ wall: now(), bootId: 'test', bootTime: now() });
}
