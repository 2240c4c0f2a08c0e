import {
  compareVersions,
  mentionsKey,
  type Spec,
  swallowedKeyWarnings,
  type UpgradeStep,
  updateSteps,
  type VersionedService,
} from '@shoal/common';

/** What the checks before an upgrade know. */
export interface ClusterFacts {
  /** The controller's version. */
  readonly from: string;
  readonly spec: Pick<Spec, 'services'>;
  /** The services with a built-in blueprint. */
  readonly builtin: readonly VersionedService[];
  /** The services whose blueprint is a renamed copy of a built-in one. */
  readonly copies: readonly string[];
  /** The cluster already existed with version 0.1. */
  readonly isFromFirstVersion: boolean;
  readonly followsGit: boolean;
}

interface Check {
  readonly name: string;
  /** It concerns controllers before this version. Default: all. */
  readonly before?: string;
  /** The services that it concerns; true: the cluster. */
  readonly finds: (facts: ClusterFacts) => readonly string[] | boolean;
  readonly stops?: true;
  readonly text: string;
}

/** The checks know nothing about the steps of earlier versions. */
const oldestVersion = '0.2.0';

const servicesWith = ({ spec }: ClusterFacts, ...keys: string[]): string[] =>
  Object.entries(spec.services)
    .filter(([, definition]) => keys.every((key) => mentionsKey({ definition }, key)))
    .map(([name]) => name);

const checks: readonly Check[] = [
  {
    name: 'skipped-release',
    before: oldestVersion,
    finds: () => true,
    stops: true,
    text: `This cluster's version has steps that can't be checked, and some prevent a loss of data. Upgrade to ${oldestVersion} first, as its changelog describes`,
  },
  {
    name: 'old-container',
    before: '0.3.0',
    finds: (facts) => facts.isFromFirstVersion && servicesWith(facts, 'image', 'volumes'),
    stops: true,
    text: "A container that has run since version 0.1 loses data at its next start, if its image declares a VOLUME below one of your volumes. Copy that data out, as the changelog's first step for 0.2.0 describes",
  },
  {
    name: 'host-updates',
    before: '0.3.0',
    finds: ({ spec }) => Object.keys(spec.services).length > 0,
    text: 'After a host\'s automatic updates, Shoal now restarts its services, node by node. To decide that yourself, set "rollout.restartAfterUpdates: never" after the upgrade',
  },
  {
    name: 'git-rights',
    before: '0.3.0',
    finds: ({ followsGit }) => followsGit,
    text: 'Check the rights in "shoal git status": "shoal git follow --role" used to remove the limits to locations and services',
  },
  {
    name: 'unverified-email',
    before: '0.3.0',
    finds: (facts) => servicesWith(facts, 'emailDomains'),
    text: "If the identity provider doesn't send email_verified, unverified addresses are admitted. Then require groups too",
  },
  {
    name: 'json-comments',
    finds: ({ spec }) => swallowedKeyWarnings(spec).map(({ service }) => service),
    text: 'A // or /* comment in JSON has swallowed settings. "shoal status" will list them. In included files, they take effect with the next apply. Elsewhere, the comments are refused',
  },
  {
    name: 'copied-blueprint',
    before: '0.4.0',
    finds: ({ copies }) => copies,
    text: 'Its renamed copy of a built-in blueprint will get the checks and logins of the original. Read "shoal plan" before the next apply',
  },
];

/** The steps of an upgrade to this version that concern a cluster. Those that stop it come first. */
export function clusterSteps(facts: ClusterFacts): UpgradeStep[] {
  const own = checks.flatMap(({ name, before, finds, text, stops = false }) => {
    const found = (before === undefined || compareVersions(facts.from, before) < 0) && finds(facts);
    if (found === true) return { name, services: [], text, stops };
    return found && found.length > 0 ? { name, services: found, text, stops } : [];
  });
  return [...own, ...updateSteps(facts.builtin)].toSorted((a, b) => Number(b.stops) - Number(a.stops));
}
