import type { Blueprint } from '../blueprint/blueprint.js';
import { kindOf } from '../blueprint/kind.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';

/** What the firewall remembers about a service, because the present spec doesn't show it. */
export interface Exposure {
  /** Its ports for clients are public. Once that is false, only a line in the spec makes it true again. */
  readonly isWayIn: boolean;
  /** It was running without rules, and nobody knows yet who its clients are. */
  readonly isRecording: boolean;
}

/** By service. */
export type Exposures = Readonly<Record<string, Exposure>>;

const servingKinds: readonly BlueprintKind[] = [
  'gateway',
  'application',
  'container-application',
  'identity-server',
  'login-proxy',
];

/** Whether clients from outside are its purpose. A blueprint of no known kind that has peers is taken for a store. */
function servesClients(blueprint: Blueprint): boolean {
  const kind = kindOf(blueprint);
  return servingKinds.includes(kind) || (kind === 'other' && blueprint.peers === undefined);
}

/** What a spec says about a service. */
export interface Intent {
  readonly blueprint: Blueprint;
  /** See `FirewallSettings.isWayIn`. */
  readonly isDeclared: boolean | undefined;
  /** It has a load balancer or a caller. */
  readonly isUsed: boolean;
}

/** `before`: undefined for a new service. */
export function nextExposure(
  before: Exposure | undefined,
  { blueprint, isDeclared, isUsed }: Intent,
): Exposure {
  const kind = kindOf(blueprint);
  // It has no rules. If a blueprint takes it over, they record first.
  if (kind === 'adopted') return { isWayIn: true, isRecording: true };
  const isDefault = kind === 'load-balancer' || (servesClients(blueprint) && !isUsed);
  return {
    isWayIn: isDeclared ?? (isDefault && (before?.isWayIn ?? true)),
    isRecording: before?.isRecording ?? false,
  };
}

/** The exposures of services that are found running without rules. */
export function runningExposures(services: Iterable<string>): Exposures {
  return Object.fromEntries([...services].map((name) => [name, { isWayIn: true, isRecording: true }]));
}

/** The exposures after these services have stopped recording, or begun again. */
export function withRecording(
  exposures: Exposures,
  services: readonly string[],
  isRecording: boolean,
): Exposures {
  const entries = Object.entries(exposures).map(([name, one]) => [
    name,
    services.includes(name) ? { ...one, isRecording } : one,
  ]);
  return Object.fromEntries(entries);
}
