import { isDeepStrictEqual } from 'node:util';
import { pointer } from '../../base/config/validate.js';
import type { YamlDocument } from '../../base/config/yaml-document.js';
import { problemsError } from '../../base/errors/problems.js';
import { listed } from '../../base/text/listed.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { usesPeerName } from '../certificates/peer-name.js';
import { type NodePlace, resolveOnNodes, runsOn } from '../manifest/resolve-params.js';
import { votersOf } from '../manifest/voters.js';
import { certificateUses } from '../references/certificate-references.js';
import type { Spec } from '../spec/spec.js';
import { quorumOf, quorumSize } from './policy.js';

interface Content {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

/**
 * Rejects a spec that changes one of a service's `peers.immutable` parameters, or whether a node that stays is a
 * voter, compared with the `active` revision.
 * @throws ShoalError `invalid_input` with each such parameter and its position in `source`
 */
export function checkImmutable(
  { spec, blueprints }: Content,
  active: Content,
  nodes: readonly NodePlace[],
  source: YamlDocument,
): void {
  const changes = Object.entries(spec.services).flatMap(([name, service]) => {
    const old = Object.hasOwn(active.spec.services, name) ? active.spec.services[name] : undefined;
    const [blueprint, oldBlueprint] = [
      blueprints.get(service.blueprint),
      old && active.blueprints.get(old.blueprint),
    ];
    if (!old || !blueprint?.peers || oldBlueprint?.name !== blueprint.name) return [];
    const [before, after] = [
      resolveOnNodes(oldBlueprint, old, nodes),
      resolveOnNodes(blueprint, service, nodes),
    ];
    const parameters = (blueprint.peers.immutable ?? []).flatMap((key) => {
      const values = before.map(({ params }) => params[key]);
      const changed = after.find(
        ({ params }) => !values.some((value) => value === undefined || isDeepStrictEqual(value, params[key])),
      );
      if (changed === undefined) return [];
      const path = ['services', name, ...changed.sourceOf([key])];
      const text = `can't be changed while the service runs; keep ${JSON.stringify(values[0])}, or move the data to a new service`;
      return { path, text };
    });
    const [voted, votes] = [votersOf(old, oldBlueprint), votersOf(service, blueprint)];
    const roles = nodes
      .filter((node) => runsOn(old, node) && runsOn(service, node))
      .filter((node) => voted.includes(node.name) !== votes.includes(node.name))
      .map((node) => ({
        path: ['services', name, 'nodes'],
        text: `${node.name} can't change between voter and node with data; remove it from the service first, then add it again`,
      }));
    return [...parameters, ...roles];
  });
  const problems = changes.map(({ path, text }) => ({
    message: `${path.join('.')}: ${text}`,
    path: pointer(path),
    position: source.positionOf(path),
  }));
  if (problems.length > 0) throw problemsError(problems, 'spec-invalid');
}

/** For each service with a quorum in several sites: the sites whose loss would stop it. */
export function siteLossWarnings({ spec, blueprints }: Content, nodes: readonly NodePlace[]): string[] {
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint?.peers === undefined) return [];
    const own = nodes.filter((node) => runsOn(service, node));
    const quorum = quorumOf({ ...blueprint.peers, peers: [], health: blueprint.health ?? null });
    const sites = [...new Set(own.map(({ site }) => site))].sort();
    if (quorum === undefined || sites.length < 2) return [];
    const [needed, voters] = [quorumSize(quorum, own.length), votersOf(service, blueprint)];
    return sites.flatMap((site) => {
      const left = own.filter((node) => node.site !== site).map((node) => node.name);
      const loss = `services.${name}: the loss of location "${site}" would stop it`;
      if (left.every((node) => voters.includes(node)))
        return `${loss}, because all copies of its data are there; add a node with data in another location`;
      if (left.length >= needed) return [];
      const advice = blueprint.peers?.voters === undefined ? '' : ', one of which only needs a voter';
      return `${loss}, because it needs ${needed} of its ${own.length} nodes, and only ${listed(left, 3)} would be left; spread it evenly over three locations${advice}`;
    });
  });
}

/** A warning for each service that also gets the certificate of another one whose peers don't check its `peerName`. */
export function sharedCertificateWarnings({ spec, blueprints }: Content): string[] {
  const uses = certificateUses(spec, blueprints);
  return Object.entries(spec.services).flatMap(([owner, { blueprint, params }]) => {
    const found = blueprints.get(blueprint);
    const key = found?.peers?.certificate;
    if (!found || !key || usesPeerName(found)) return [];
    return uses
      .filter(
        ({ service, name }) => service !== owner && isDeepStrictEqual(params?.[key], { certificate: name }),
      )
      .map(
        ({ service, name }) =>
          `services.${service}: certificate "${name}" gives access to all data of ${owner}; give each service its own`,
      );
  });
}
