import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { type Logger, type ManifestService, ShoalError } from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { CertificateDelivery } from '../certificate-delivery/certificate-delivery.js';
import type { Nodes } from '../nodes/nodes.js';
import type { RolloutDriver } from './driver.js';
import { nextNodes } from './next-nodes.js';
import type { Observation, RolloutNode, RolloutState } from './state.js';

export interface LookAheadDeps {
  readonly driver: Pick<RolloutDriver, 'onWaiting'>;
  readonly manifests: Pick<Manifests, 'at' | 'sign' | 'spec'>;
  readonly nodes: Pick<Nodes, 'place' | 'measured' | 'connection' | 'offers'>;
  readonly certificateDelivery: Pick<CertificateDelivery, 'dryRun'>;
  readonly logger: Logger;
}

/** While nodes are judged, asks the next ones to fetch their downloads and images. Nothing depends on their answers. */
export function lookAhead(deps: LookAheadDeps): void {
  const { driver, nodes, logger } = deps;
  let asked = { revision: 0, names: new Set<string>() };
  const askAll = async (next: readonly RolloutNode[], revision: number): Promise<void> => {
    for (const one of next) {
      ask(one, revision, deps).catch((err: unknown) =>
        logger.info({ node: one.node, err }, 'not asked to fetch ahead'),
      );
      await setImmediate();
    }
  };
  driver.onWaiting((state: RolloutState, observation: Observation) => {
    const { revision, isPartial } = state;
    // An agent fetches ahead for one whole revision at a time.
    if (isPartial) return;
    if (asked.revision !== revision) asked = { revision, names: new Set() };
    const isJudged = (node: string): boolean => {
      const seen = observation.nodes.get(node);
      return nodes.measured(node)?.state === 'gating' || seen?.running === seen?.hash;
    };
    const next = nextNodes(state, isJudged).filter(({ node }) => !asked.names.has(node));
    for (const { node } of next) asked.names.add(node);
    void askAll(next, revision);
  });
}

async function ask(
  { node, previous }: RolloutNode,
  revision: number,
  { manifests, nodes, certificateDelivery }: LookAheadDeps,
): Promise<void> {
  const session = nodes.connection(node);
  const place = nodes.place(node);
  const spec = manifests.spec(revision);
  if (!session?.can('fetchesAhead') || place === undefined || spec === undefined) return;
  const [before, next] = [manifests.at(place, previous), manifests.at(place, revision)];
  if (next === undefined || ShoalError.is(next)) return;
  const { manifest } = next;
  const kept = before === undefined || ShoalError.is(before) ? [] : before.manifest.services;
  if (manifest.services.filter(fetches).every((one) => kept.some((old) => isDeepStrictEqual(one, old))))
    return;
  nodes.offers.check(session, next);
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
