import { listed } from '@shoal/common';
import type { RenderedPackage } from '../model/rendered.js';
import { wordOf } from './apt.js';
import { isVersion } from './dnf-output.js';

/** What a host's sources offer of a package. */
export interface Offer {
  /** What would be installed if no version is named. */
  readonly candidate: string | undefined;
  readonly versions: readonly string[];
  /** Only for a virtual package. */
  readonly providers?: readonly string[];
}

/** Offers by package name. */
export type Offers = ReadonlyMap<string, Offer>;

/** A package step, with the installed version of its package. */
export interface Requirement {
  readonly step: RenderedPackage;
  readonly installed: string | null;
}

/** The program's own version: `1.18.0` of `2:1.18.0+dfsg-6`. */
function upstreamVersion(version: string): string {
  return /^(?:\d+:)?(\d+(?:\.\d+)*)/.exec(version)?.[1] ?? '0';
}

/** Compares the programs' own versions, number by number. Missing numbers count as 0. */
export function compareUpstream(a: string, b: string): number {
  const [left = [], right = []] = [a, b].map((one) => upstreamVersion(one).split('.').map(Number));
  const longer = left.length > right.length ? left : right;
  return longer.map((_, at) => (left[at] ?? 0) - (right[at] ?? 0)).find((order) => order !== 0) ?? 0;
}

/** Whether a version isn't older than the step's `minVersion`. */
export function isNewEnough(version: string, { minVersion = '0' }: RenderedPackage): boolean {
  return compareUpstream(version, minVersion) >= 0;
}

/** Whether a package in this version satisfies the step. */
export function satisfies(version: string | null | undefined, step: RenderedPackage): boolean {
  if (!version || !isNewEnough(version, step)) return false;
  if (step.version === undefined) return true;
  return step.manager === 'dnf' ? isVersion(version, step.version) : version === step.version;
}

/** The packages that can satisfy a step, in the order of preference. */
export function namesOf({ name, alternatives = [] }: RenderedPackage): string[] {
  return [name, ...alternatives];
}

/** The package to install; undefined if none would do. Only an exact `version` replaces an installed package. */
export function installable({ step, installed }: Requirement, offers: Offers): string | undefined {
  return namesOf(step).find((name) => {
    const offer = offers.get(name);
    if (step.version !== undefined) return offer?.versions.some((version) => satisfies(version, step));
    return (name !== step.name || installed === null) && satisfies(allowedVersion(step, offer), step);
  });
}

/** What a step without a `version` installs: the candidate, or the newest version below the step's limit. */
export function allowedVersion(
  { belowVersion }: RenderedPackage,
  offer: Offer | undefined,
): string | undefined {
  const { candidate, versions = [] } = offer ?? {};
  const isAllowed = (version: string) =>
    belowVersion === undefined || compareUpstream(version, belowVersion) < 0;
  if (candidate === undefined || isAllowed(candidate)) return candidate;
  return versions.filter(isAllowed).toReversed().toSorted(compareUpstream).at(-1);
}

/** What a step asks for, as the subject of a sentence. */
export function wantedWords({ name, version, minVersion }: RenderedPackage): string {
  if (version !== undefined) return `version ${version} of package "${name}"`;
  return minVersion === undefined ? `package "${name}"` : `package "${name}" ${minVersion} or later`;
}

/** Why a requirement isn't met, and the remedy. `hasController`: a controller could serve the package. */
export function refusalOf(requirement: Requirement, offers: Offers, hasController: boolean): string {
  const { step, installed } = requirement;
  const { name, version, minVersion, manager, hint } = step;
  const { candidate, versions = [], providers = [] } = offers.get(name) ?? {};
  if (providers.length > 1 || (providers.length === 1 && version !== undefined))
    return `package "${name}" is virtual. Name a package that provides it: ${listed(providers, 10)}`;
  const sources = manager === 'dnf' ? "this host's dnf repositories" : "this host's apt sources";
  const needs = `package "${name}" must be version ${minVersion} or later`;
  if (version !== undefined && !isNewEnough(version, step))
    return `${needs}, but version ${version} is requested. Choose a later one`;
  if (version === undefined && installed === null && candidate && !allowedVersion(step, offers.get(name)))
    return `package "${name}" must be older than version ${step.belowVersion}, but ${sources} only offer ${upstreamVersion(candidate)}. Add an older one, or name the version that you want`;
  const found = version === undefined ? (installed ?? candidate) : undefined;
  const others = step.alternatives?.map((other) => `"${other}"`).join(' or ');
  const noOthers = others ? `. ${others} can't be installed instead` : '';
  const modules = manager === 'dnf' ? `. A module stream may have it: dnf module list ${name}` : '';
  if (found === undefined) {
    const instead = candidate === undefined ? '' : `, which have ${candidate}`;
    const fetch = `. To serve it from the controller, run there: shoal package fetch ${wordOf(step)}`;
    const remedy = `${hint ?? 'Add a repository that has it'}${modules || (hasController ? fetch : '')}`;
    return `${wantedWords(step)} isn't in ${sources}${instead}${noOthers}. ${remedy}`;
  }
  const old = upstreamVersion(found);
  const problem = `${needs}, but ${installed === null ? `${sources} offer ${old}` : `${old} is installed`}`;
  const newer = [candidate, ...versions].find((one) => satisfies(one, step));
  if (newer === undefined)
    return `${problem}${noOthers}. ${hint ?? 'Use a newer system, or add a repository with a later version'}${modules}`;
  const command = manager === 'dnf' ? `dnf install ${name}-${newer}` : `apt-get install ${name}=${newer}`;
  const update = newer === candidate ? 'Run "shoal system-update --all", or' : 'Run';
  return `${problem}. Version ${upstreamVersion(newer)} is available. ${hasController ? update : 'Run'} on the host: ${command}`;
}
