import {
  counted,
  installLicense,
  listed,
  problemsError,
  runsOn,
  ShoalError,
  type SpecContent,
  votersOf,
  type YamlDocument,
} from '@shoal/common';
import type { NodePlace } from '../../records/manifests/manifests.js';
import { countSites, siteUses } from './site-use.js';

/** The limits of the license in force. */
export interface GrowthLimits {
  /** How to name the license in a sentence: `the license lic-1 (premium)`, `the free tier`. */
  readonly name: string;
  /** null: no limit. */
  readonly sites: number | null;
  readonly nodes: number | null;
}

/** What the limits are compared with. */
export interface Fleet {
  /** All enrolled nodes. */
  readonly places: readonly NodePlace[];
  /** The specs that run or are being rolled out, as written. */
  readonly contents: readonly SpecContent[];
}

/**
 * Checks whether a node can join.
 * @throws ShoalError `resource_exhausted` if it, or its site, would exceed the limits
 */
export function checkNewNode(node: NodePlace, fleet: Fleet, limits: GrowthLimits): void {
  const [{ name, nodes }, { places }] = [limits, fleet];
  if (nodes !== null && places.length >= nodes) {
    throw new ShoalError(
      'license-node-limit',
      `Node "${node.name}" can't join: ${name} allows ${counted(nodes, 'node')}, and ${places.length} ${places.length === 1 ? 'is' : 'are'} enrolled`,
      {
        hint: 'On the controller, install a license for more nodes (shoal license install FILE) or remove a node that is gone (shoal node rm NAME). The host then joins automatically.',
      },
    );
  }
  checkSite(node, fleet, limits, "can't join");
}

/**
 * Checks whether a node can move to the site in `node`; `fleet` still has its old site.
 * @throws ShoalError `resource_exhausted` if the new site would exceed the limit
 */
export function checkMove(node: NodePlace, fleet: Fleet, limits: GrowthLimits): void {
  checkSite(node, fleet, limits, "can't move");
}

function checkSite(node: NodePlace, { places, contents }: Fleet, limits: GrowthLimits, what: string): void {
  const { name, sites } = limits;
  if (sites === null) return;
  const before = siteUses(places, contents);
  // Moving the last node of a site frees that site.
  const after = siteUses([...places.filter((other) => other.name !== node.name), node], contents);
  const count = countSites(after, sites);
  if (count <= sites || (count <= countSites(before, sites) && after.size <= before.size)) return;
  const used = [...before].flatMap(([site, use]) => (use === 'voters' ? [] : site)).sort();
  const spare =
    used.length === sites + 1 && countSites(before, sites) === sites
      ? ', of which one can only get voters'
      : '';
  const asVoter =
    sites > 1 && after.get(node.site) === 'services'
      ? ' To add it as a voter, first change the services that would run on it, such as those with "nodes: all".'
      : '';
  throw new ShoalError(
    'license-site-limit',
    `Node "${node.name}" at location "${node.site}" ${what}: ${name} allows ${counted(sites, 'location')}, in use: ${listed(used, named)}${spare}`,
    {
      hint: `On the controller, install a license for more locations (shoal license install FILE), or set node.site in agent.yaml to a location that is in use.${asVoter} The host then joins automatically.`,
    },
  );
}

/**
 * Checks at how many sites a spec runs services. As many as in one of the fleet's specs are always allowed.
 * @throws ShoalError `resource_exhausted` with each such service and its position in `source`
 */
export function checkNewServices(
  wanted: SpecContent,
  { places, contents }: Fleet,
  { name, sites }: Omit<GrowthLimits, 'nodes'>,
  source: YamlDocument,
): void {
  if (sites === null) return;
  const served = (one: SpecContent): string[] =>
    [...siteUses(places, [one])].flatMap(([site, use]) => (use === 'services' ? site : []));
  const after = served(wanted);
  if (after.length <= sites) return;
  const running = contents.map(served);
  if (running.some((before) => after.length <= before.length)) return;
  const added = places.filter(({ site }) => !running[0]?.includes(site));
  const problems = Object.entries(wanted.spec.services).flatMap(([key, service]) => {
    const voters = votersOf(service, wanted.blueprints.get(service.blueprint));
    const nodes = added.filter((node) => runsOn(service, node) && !voters.includes(node.name));
    if (nodes.length === 0) return [];
    const where = listed([...new Set(nodes.map(({ site }) => site))].sort(), named);
    return {
      message: `services.${key}: with it in ${where}, services would run in ${after.length} locations, but ${name} allows ${sites}`,
      path: `/services/${key}/nodes`,
      position: source.positionOf(['services', key, 'nodes'], 'value'),
    };
  });
  throw problemsError(problems, 'license-site-limit', {
    hint: "A location with only voters doesn't count. Leave its nodes out of other services, or install a license for more locations (shoal license install FILE).",
    actions: [installLicense('Install a license')],
  });
}

/** How many sites a message names. */
const named = 10;
