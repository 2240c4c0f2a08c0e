import {
  agentDependencies,
  type Blueprint,
  builtinBlueprintsDir,
  loadBlueprint,
  loadBlueprints,
  parseSpec,
  type ServiceSpec,
  ShoalError,
  type Spec,
  withOffSite,
} from '@shoal/common';
import type { CommandContext } from '../../terminal/context.js';
import { readSpec } from '../blueprint/read-spec.js';
import { neededPackages } from './needed.js';

/** The flags that choose what is fetched. */
export interface WantedFlags {
  readonly spec?: string;
  readonly blueprint?: readonly string[];
}

/** The packages to fetch, without their dependencies. If nothing is named: those of the newest revision. */
export async function wantedPackages(
  context: CommandContext,
  names: readonly string[],
  flags: WantedFlags,
): Promise<string[]> {
  const services = (flags.blueprint ?? []).map((blueprint): ServiceSpec => ({ blueprint, nodes: 'all' }));
  const isDefault = flags.spec === undefined && names.length + services.length === 0;
  const written = flags.spec === undefined ? undefined : await readSpec(flags.spec);
  const spec = isDefault ? await clusterSpec(context) : written && parseSpec(written.spec, written.file);
  const words = [...names];
  if (spec) words.push('nftables');
  const network = isDefault
    ? await context.withClient((client) => client.call('network.get', {}))
    : spec?.network;
  if (network?.encryption === 'wireguard') words.push('wireguard-tools', 'wireguard-go');
  if (names.length === 0) words.push(...agentDependencies);
  // Built-in blueprints need no controller, so they work on the other side of an air gap.
  const used = new Set(
    [...services, ...Object.values(spec?.services ?? {})].map(({ blueprint }) => blueprint),
  );
  const builtIn = isDefault || used.size === 0 ? undefined : await loadBlueprints([builtinBlueprintsDir()]);
  const found = new Map<string, Blueprint>();
  for (const name of used) found.set(name, builtIn?.get(name) ?? (await findBlueprint(context, name)));
  // Backups are implied, and need packages of their own.
  if (spec) services.push(...Object.values(withOffSite(spec, found).services));
  for (const service of services) {
    const blueprint = found.get(service.blueprint);
    if (blueprint) words.push(...(await neededPackages(blueprint, service)));
  }
  return [...new Set(words)].sort();
}

async function findBlueprint(context: CommandContext, name: string): Promise<Blueprint> {
  if (name.includes('/')) return await loadBlueprint(name);
  try {
    return (await context.withClient((client) => client.call('blueprint.get', { name }))).blueprint;
  } catch (cause) {
    throw ShoalError.fromJson({
      ...ShoalError.from(cause).toJSON(),
      hint: `${name} doesn't come with this version of Shoal, so it must be in the cluster. Without a controller, name a built-in blueprint without a version, or your own by its folder.`,
    });
  }
}

async function clusterSpec(context: CommandContext): Promise<Spec> {
  try {
    const { spec } = await context.withClient((client) => client.call('revision.get', {}));
    return parseSpec(spec, 'the newest revision');
  } catch (cause) {
    throw ShoalError.fromJson({
      ...ShoalError.from(cause).toJSON(),
      hint: "To fetch without the cluster's spec, name packages, --blueprint NAME or --spec FILE.",
    });
  }
}
