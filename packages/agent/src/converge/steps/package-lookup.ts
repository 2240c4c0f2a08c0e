import { coded } from '@shoal/common';
import { StepError, TransientError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import { rpmVersion } from './dnf.js';
import { installedVersion } from './installed-version.js';
import { hostOffers, offersOf } from './package-offers.js';
import {
  allowedVersion,
  installable,
  isNewEnough,
  namesOf,
  type Offers,
  type Requirement,
  refusalOf,
  satisfies,
  wantedWords,
} from './package-verdict.js';

/** `unknown`: a source couldn't be read. `isOutdated`: the others only have a version that is too old. */
export type Verdict =
  | { readonly kind: 'installable'; readonly name: string; readonly version?: string }
  | { readonly kind: 'refused'; readonly message: string }
  | {
      readonly kind: 'unknown';
      readonly message: string;
      readonly isOutdated: boolean;
      readonly transient: boolean;
    };

/** What looking up packages needs. */
export type LookupContext = Pick<StepContext, 'ask' | 'signal' | 'packages'>;

/** Undefined if an installed package satisfies the step. */
export async function unmetRequirement(
  step: RenderedPackage,
  { ask }: LookupContext,
): Promise<Requirement | undefined> {
  const versionOf = step.manager === 'dnf' ? rpmVersion : installedVersion;
  const versions: (string | null)[] = [];
  for (const name of namesOf(step)) versions.push(await versionOf(name, ask));
  return versions.some((one) => satisfies(one, step)) ? undefined : { step, installed: versions[0] ?? null };
}

/**
 * Looks for packages of one package manager: at the controller, in the host's lists, and then in newly downloaded
 * lists. Empty or outdated lists therefore refuse nothing.
 */
export async function lookUp(
  requirements: readonly Requirement[],
  context: LookupContext,
  isDryRun: boolean,
): Promise<Map<RenderedPackage, Verdict>> {
  const manager = requirements[0]?.step.manager;
  const verdicts = new Map<RenderedPackage, Verdict>();
  const open = () => requirements.filter(({ step }) => !verdicts.has(step));
  let offers: Offers = new Map();
  /** Resolves with the reason if the source can't be read. */
  const search = async (read: (names: string[]) => Promise<Offers>): Promise<StepError | undefined> => {
    try {
      if (open().length > 0) offers = await read(open().flatMap(({ step }) => namesOf(step)));
    } catch (thrown) {
      return StepError.of(thrown);
    }
    for (const requirement of open()) {
      const name = installable(requirement, offers);
      if (name === undefined) continue;
      const [{ step }, offer] = [requirement, offers.get(name)];
      const version = step.version === undefined ? allowedVersion(step, offer) : undefined;
      verdicts.set(step, {
        kind: 'installable',
        name,
        ...(version !== offer?.candidate && version && { version }),
      });
    }
    return undefined;
  };
  const atController =
    manager === 'dnf' ? undefined : await search((names) => controllerOffers(names, context));
  await search((names) => hostOffers({ manager, names, isDryRun, refresh: false }, context));
  const atHost = await search((names) => hostOffers({ manager, names, isDryRun, refresh: true }, context));
  const failure = atHost ?? atController;
  for (const requirement of open()) {
    const { step } = requirement;
    const refusal = refusalOf(requirement, offers, context.packages !== undefined);
    if (failure === undefined || !dependsOnSources(requirement)) {
      verdicts.set(step, { kind: 'refused', message: refusal });
    } else {
      const candidate = offers.get(step.name)?.candidate;
      const isOutdated = candidate !== undefined && !isNewEnough(candidate, step);
      const listed = isOutdated ? ` (its lists have ${candidate})` : '';
      const message = `it is unknown whether this host can install ${wantedWords(step)}${listed}: ${failure.message}`;
      verdicts.set(step, { kind: 'unknown', message, isOutdated, transient: failure.transient });
    }
  }
  return verdicts;
}

function dependsOnSources({ step, installed }: Requirement): boolean {
  if (step.version !== undefined) return isNewEnough(step.version, step);
  return installed === null || step.alternatives !== undefined;
}

async function controllerOffers(names: readonly string[], { packages }: LookupContext): Promise<Offers> {
  for (const name of names) {
    const all = (await packages?.find(name)) ?? [];
    if (all.length > 0) return offersOf(names, all);
  }
  return new Map();
}

/** The step with the package that an attempt should install. Throws a StepError if no suitable one is in sight. */
export async function requirePackage(
  step: RenderedPackage,
  context: LookupContext,
): Promise<RenderedPackage> {
  const requirement = await unmetRequirement(step, context);
  const verdict = requirement && (await lookUp([requirement], context, false)).get(step);
  if (verdict === undefined) return step;
  if (verdict.kind === 'installable')
    return { ...step, name: verdict.name, ...(verdict.version && { version: verdict.version }) };
  if (verdict.kind === 'refused') throw new StepError(coded('package-refused', { detail: verdict.message }));
  // The installation waits longer for locks and servers.
  if (!verdict.isOutdated && step.alternatives === undefined) return step;
  throw new (verdict.transient ? TransientError : StepError)(
    coded('package-lookup-failed', { detail: verdict.message }),
  );
}
