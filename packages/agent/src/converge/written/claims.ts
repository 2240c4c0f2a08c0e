import { basename, join } from 'node:path';
import type { RunCommand } from '../../host/command.js';
import type { HostAccess } from '../context/host-access.js';
import { statOf } from '../files/disk.js';
import { writablePathsOf } from '../files/used-paths.js';
import type { RenderedStep } from '../model/rendered.js';
import type { Claim, ConvergeState } from '../model/state.js';
import { findUser } from '../steps/accounts.js';

type Host = Pick<HostAccess, 'state' | 'run'>;

/** Where systemd creates a unit's `StateDirectory=` and the like. */
const unitDirectories: Readonly<Record<string, string>> = {
  State: '/var/lib',
  Cache: '/var/cache',
  Logs: '/var/log',
};

/** What was recorded for a service. */
export function recordedClaims(service: string, { claims = {} }: ConvergeState): readonly Claim[] {
  return (Object.hasOwn(claims, service) && claims[service]) || [];
}

/** Records the paths and users of these steps, and whether they exist. Call this before the steps are applied. */
export async function recordClaims(
  service: string,
  steps: readonly RenderedStep[],
  { state, run }: Host,
): Promise<void> {
  const known = recordedClaims(service, state.current);
  const added: Claim[] = [];
  for (const claim of steps.flatMap((step) => stepClaims(step, service))) {
    if (known.some(({ name }) => name === claim.name)) continue;
    added.push(claim.origin === 'made' && (await exists(claim, run)) ? { ...claim, origin: 'found' } : claim);
  }
  if (added.length > 0)
    await state.remember(({ claims }) => ({ claims: { ...claims, [service]: [...known, ...added] } }));
}

/**
 * Forgets what was rolled back or deleted, because somebody else may create it later. After a success, only the paths
 * of removed services are checked: that is cheap, and a unit that hasn't run yet has no directories.
 */
export async function forgetMissingClaims(
  { state, run }: Host,
  isSuccess: boolean,
  only?: readonly string[],
): Promise<void> {
  for (const [service, claims] of Object.entries(state.current.claims ?? {})) {
    if (only?.includes(service) === false) continue;
    if (isSuccess && state.current.services.some(({ process }) => process.service === service)) continue;
    const left: Claim[] = [];
    for (const claim of claims)
      if ((isSuccess && claim.kind === 'user') || (await exists(claim, run))) left.push(claim);
    if (left.length === claims.length) continue;
    await state.remember(({ claims: { [service]: _, ...others } = {} }) => ({
      claims: left.length === 0 ? others : { ...others, [service]: left },
    }));
  }
}

/** Blueprints also create what packages and other services use, such as /usr/share/man/man1 or the user postgres. */
function stepClaims(step: RenderedStep, service: string): Claim[] {
  const origin = (name: string) => (name.endsWith(`-${service}`) ? 'made' : 'shared');
  if (step.type === 'user') return [{ kind: 'user', name: step.name, origin: origin(step.name) }];
  if (step.type === 'directory')
    return [{ kind: 'path', name: join(step.path, '.'), origin: origin(`-${basename(step.path)}`) }];
  if (!('path' in step)) return [];
  const unit = 'content' in step && step.path.includes('/systemd/system/') ? step.content : '';
  const directories = [...unit.matchAll(/^(State|Cache|Logs)Directory=(.*)$/gm)].flatMap(
    ([, kind = '', names = '']) =>
      (names.match(/\S+/g) ?? []).map((name) => `${unitDirectories[kind]}/${name}`),
  );
  const own = [step.path, ...directories].map(
    (path): Claim => ({ kind: 'path', name: join(path, '.'), origin: 'made' }),
  );
  return [...own, ...writableClaims(unit)];
}

/** The paths in a unit's `ReadWritePaths=`. */
export function writableClaims(unit: string): Claim[] {
  return writablePathsOf(unit).map((path) => ({
    kind: 'path',
    name: join(path, '.'),
    origin: 'found',
    isWritable: true,
  }));
}

/** In doubt, it exists. */
function exists({ kind, name }: Claim, run: RunCommand): Promise<boolean> {
  return (kind === 'user' ? findUser(name, run) : statOf(name)).then(Boolean, () => true);
}
