import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { getOrAdd, type Logger, type ManifestService, ShoalError } from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { CertificateDelivery } from '../certificate-delivery/certificate-delivery.js';
import type { Nodes } from '../nodes/nodes.js';
import { progressOf } from '../nodes/report.js';
import { desiredManifest, manifestWith, type Targets } from '../nodes/targets.js';
import type { RolloutDriver } from './driver.js';
import { nextNodes } from './next-nodes.js';
import type { Rollouts } from './rollouts.js';
import type { Observation, RolloutNode, RolloutState } from './state.js';

export interface LookAheadDeps {
  readonly driver: Pick<RolloutDriver, 'onWaiting'>;
  readonly manifests: Pick<Manifests, 'mixed' | 'sign' | 'spec'>;
  readonly rollouts: Pick<Rollouts, 'find'>;
  readonly targets: Pick<Targets, 'get' | 'good'>;
  readonly nodes: Pick<Nodes, 'place' | 'measured' | 'connection' | 'offers'>;
  readonly certificateDelivery: Pick<CertificateDelivery, 'dryRun'>;
  readonly logger: Logger;
}

/** While nodes are judged, asks the next ones to fetch their downloads and images. Nothing depends on their answers. */
export function lookAhead(deps: LookAheadDeps): void {
  const { driver, rollouts, nodes, logger } = deps;
  /** By revision. */
  const askedNodes = new Map<number, Set<string>>();
  const askAll = async (next: readonly RolloutNode[], state: RolloutState): Promise<void> => {
    for (const one of next) {
      ask(one, state, deps).catch((err: unknown) =>
        logger.info({ node: one.node, err }, 'not asked to fetch ahead'),
      );
      await setImmediate();
    }
  };
  driver.onWaiting((state: RolloutState, observation: Observation) => {
    for (const revision of askedNodes.keys()) if (!rollouts.find(revision)) askedNodes.delete(revision);
    const asked = getOrAdd(askedNodes, state.revision, () => new Set<string>());
    const isJudged = (node: string): boolean => {
      const seen = observation.nodes.get(node);
      return (
        progressOf(nodes.measured(node), state.services).state === 'gating' || seen?.running === seen?.hash
      );
    };
    const next = nextNodes(state, isJudged).filter(({ node }) => !asked.has(node));
    for (const { node } of next) asked.add(node);
    void askAll(next, state);
  });
}

async function ask(
  { node }: RolloutNode,
  { revision, services }: RolloutState,
  deps: LookAheadDeps,
): Promise<void> {
  const { manifests, nodes, certificateDelivery } = deps;
  const session = nodes.connection(node);
  const place = nodes.place(node);
  const spec = manifests.spec(revision);
  if (session === null || session.needsUpgrade || place === undefined || spec === undefined) return;
  const before = desiredManifest(place, deps);
  const next = manifestWith(place, Object.fromEntries(services.map((name) => [name, revision])), deps);
  if (next === undefined || ShoalError.is(next)) return;
  const { manifest } = next;
  // An agent doesn't fetch ahead for a revision below one that it has been offered.
  if (manifest.revision !== revision) return;
  const kept = before === undefined || ShoalError.is(before) ? [] : before.manifest.services;
  if (manifest.services.filter(fetches).every((one) => kept.some((old) => isDeepStrictEqual(one, old))))
    return;
  nodes.offers.check(next);
  const request = { manifest: manifests.sign(next), secrets: nodes.offers.sealed(session, manifest) };
  await certificateDelivery.dryRun(session, { manifest, spec }, (supply) =>
    session.ask.check({ ...request, supply, fetchAhead: true }),
  );
}

function fetches({ steps, process, params }: ManifestService): boolean {
  return (
    process.container !== undefined ||
    steps.some((step) => step.type === 'download' && (step.url ?? params['upload']))
  );
}
