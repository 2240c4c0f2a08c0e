import {
  type BlueprintKind,
  compareVersions,
  listed,
  previousRelease,
  releasedByName,
  type SaferDefault,
  type Spec,
  type UpgradeStep,
  updateSteps,
  type VersionedService,
} from '@shoal/common';
import { privateAddressesStep } from './text.js';

/** What the checks before an upgrade know. */
export interface ClusterFacts {
  readonly spec: Pick<Spec, 'services' | 'network'>;
  /** The services with a built-in blueprint. */
  readonly builtin: readonly VersionedService[];
  /** The defaults that the cluster doesn't have. */
  readonly missingDefaults: readonly Pick<SaferDefault, 'name' | 'effect'>[];
  /** A node has a private address besides the one that it announces, so it may be behind NAT. */
  readonly hasPrivateAddresses: boolean;
  /** Nodes have public addresses or several sites, and no tunnel. */
  readonly needsTunnel: boolean;
  /** A token is active with which nodes can join. */
  readonly hasJoinToken: boolean;
  readonly hasAlertReceivers: boolean;
  /** The API tokens that a former admin has issued. */
  readonly orphanedTokens: readonly string[];
  /** The services that have plain text in a secret parameter. */
  readonly withPlainSecrets: readonly string[];
  /** The services that an operator has stopped on a node. */
  readonly stopped: readonly string[];
  /** The services that were changed by hand on a node. */
  readonly drifted: readonly string[];
}

/** The only step for a controller of this version, if it is too old for an upgrade. */
export function skippedRelease(from: string): UpgradeStep | undefined {
  if (compareVersions(from, previousRelease) >= 0) return undefined;
  const text = `The controller runs version ${from}, and Shoal upgrades by one release at a time. Upgrade to ${previousRelease} first, as "How to upgrade" in the changelog describes`;
  return { name: 'skipped-release', services: [], text, stops: true };
}

const applicationKinds: readonly BlueprintKind[] = ['application', 'container-application'];
const httpKinds: readonly BlueprintKind[] = [
  ...applicationKinds,
  'load-balancer',
  'gateway',
  'login-proxy',
  'identity-server',
  'adopted',
];

/** How many services have one of these kinds. Those with the user's own blueprint may have any. */
function count({ spec, builtin }: ClusterFacts, kinds?: readonly BlueprintKind[]): number {
  const others = builtin.filter(
    ({ blueprint }) => kinds !== undefined && !kinds.includes(releasedByName(blueprint)?.kind ?? 'other'),
  );
  return Object.keys(spec.services).length - others.length;
}

/** For each default of `controller.yaml`: whether it changes something in a cluster, and the value that undoes it. */
const applyDefaults: Readonly<Record<string, readonly [(facts: ClusterFacts) => boolean, string]>> = {
  'apply.keepBlueprints': [({ builtin }) => builtin.length > 0, 'false'],
  'apply.unconfirmed': [(facts) => count(facts) > 0, 'warn'],
  'apply.changedAnswers': [(facts) => count(facts, httpKinds) > 0, 'warn'],
  'apply.brokenAnswers': [(facts) => count(facts, httpKinds) > 0, 'warn'],
  'apply.brokenCallers': [(facts) => count(facts, httpKinds) > 1, 'warn'],
  'apply.restoreApplications': [(facts) => count(facts, applicationKinds) > 0, 'false'],
  'apply.parallelRollouts': [(facts) => count(facts) > 1, '1'],
};

function defaultText({ name, effect }: ClusterFacts['missingDefaults'][number], facts: ClusterFacts) {
  if (name === 'network.privateAddresses')
    return facts.hasPrivateAddresses && facts.spec.network?.privateAddresses === undefined
      ? `New default: nodes behind NAT install nftables, and use their private addresses. ${privateAddressesStep}`
      : undefined;
  const [concerns, before] = applyDefaults[name] ?? [];
  return concerns?.(facts)
    ? `New default: ${effect}. To do without, set it to ${before} in controller.yaml`
    : undefined;
}

const newHosts: UpgradeStep = {
  name: 'new-hosts',
  services: [],
  text: "A join token is active. A host can only join with the controller's release, so update the images and scripts that install shoal-agent",
  stops: false,
};

const moreAlerts: UpgradeStep = {
  name: 'more-alerts',
  services: [],
  text: 'Receivers of alerts will get every problem and warning that shoal status shows. After the upgrade, set severity: critical on a receiver that wakes people. An alert about failing requests will name their cause instead of the load balancer, so check how you route alerts',
  stops: false,
};

function suspendedTokens({ orphanedTokens }: ClusterFacts): UpgradeStep[] {
  const text = `The API tokens of former admins will stop working: ${listed(orphanedTokens, 10)}. Give each a new value first: shoal api-token rotate NAME`;
  return orphanedTokens.length === 0 ? [] : [{ name: 'suspended-tokens', services: [], text, stops: false }];
}

function plainSecretSteps({ withPlainSecrets: services }: ClusterFacts): UpgradeStep[] {
  const text =
    'The spec has passwords or keys as plain text, which viewers could read until now. They keep working, but a new or changed one must be a secret. Change them, and write { secret: NAME }';
  return services.length === 0 ? [] : [{ name: 'plain-secrets', services, text, stops: false }];
}

const closedPorts: UpgradeStep = {
  name: 'closed-ports',
  services: [],
  text: "Services will refuse clients that the spec doesn't connect to them. For 26 hours they only record those, and one that sees any stays open. Nodes install nftables. After the upgrade, see: shoal firewall",
  stops: false,
};

const tunnel: UpgradeStep = {
  name: 'tunnel',
  services: [],
  text: 'The nodes have public addresses or several sites, so they will install WireGuard, and encrypt their traffic once its trial has passed. Allow UDP port 9894 between them. To do without, first apply "network: { encryption: none }", or "external" for your own VPN',
  stops: false,
};

function stoppedServices({ stopped }: ClusterFacts): UpgradeStep[] {
  const text =
    'A deploy or apply that only reaches stopped instances now exits with 5. Its release is still installed';
  return stopped.length === 0 ? [] : [{ name: 'stopped-services', services: stopped, text, stops: false }];
}

function driftedServices({ drifted }: ClusterFacts): UpgradeStep[] {
  const text =
    'Changes by hand are now kept when another service changes, and repaired when an unchanged spec is applied. To keep one, make it in the spec. See them: shoal drift';
  return drifted.length === 0 ? [] : [{ name: 'drifted-services', services: drifted, text, stops: false }];
}

function migratingServices({ spec }: ClusterFacts): UpgradeStep[] {
  const services = Object.entries(spec.services).flatMap(([name, { tasks = {} }]) =>
    Object.values(tasks).some(({ beforeRollout }) => beforeRollout) ? name : [],
  );
  const text =
    'Every return to a release from before a migration now asks first. Scripts need --past-migrations, and a Git revert needs approval. After the update of postgresql, a migration that breaks the old release in a copy needs --break-old-release';
  return services.length === 0 ? [] : [{ name: 'past-migrations', services, text, stops: false }];
}

/** The steps of an upgrade from the previous release that concern a cluster. Those that stop it come first. */
export function clusterSteps(facts: ClusterFacts): UpgradeStep[] {
  const defaults = facts.missingDefaults.flatMap((missing) => {
    const text = defaultText(missing, facts);
    return text === undefined ? [] : { name: missing.name, services: [], text, stops: false };
  });
  const steps = [
    ...defaults,
    ...(count(facts) > 0 ? [closedPorts] : []),
    ...(facts.hasJoinToken ? [newHosts] : []),
    ...(facts.hasAlertReceivers ? [moreAlerts] : []),
    ...suspendedTokens(facts),
    ...plainSecretSteps(facts),
    ...(facts.needsTunnel && facts.spec.network?.encryption === undefined ? [tunnel] : []),
    ...stoppedServices(facts),
    ...driftedServices(facts),
    ...migratingServices(facts),
    ...updateSteps(facts.builtin),
  ];
  return steps.toSorted((a, b) => Number(b.stops) - Number(a.stops));
}
