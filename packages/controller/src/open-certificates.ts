import { isRolloutEnded, type Logger, type Parts } from '@shoal/common';
import type { ControllerConfig } from './base/config/config.js';
import { Acme, type AcmeComponents } from './edge/acme/acme.js';
import { checkCovers } from './records/certificates/certificate-users.js';
import { Certificates, type CertificatesComponents } from './records/certificates/certificates.js';
import type { RevisionContent } from './records/manifests/manifests.js';
import type { ControllerState } from './state.js';

interface Components
  extends ControllerState,
    Pick<AcmeComponents, 'sealingKey' | 'isPaused'>,
    Pick<CertificatesComponents, 'timeline'> {
  readonly config: Pick<ControllerConfig, 'acme' | 'proxy'>;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Connects the stored certificates with the revisions and nodes that use them, and with ACME. */
export async function openCertificates(
  parts: Components,
  stops: Parts,
): Promise<{ certificates: Certificates; acme: Acme }> {
  const acme = new Acme({
    ...parts,
    proxy: parts.config.proxy,
    dnsProviders: parts.config.acme?.dnsProviders ?? [],
    answerChallenges: (challenges, signal) => parts.certificateDelivery.answerChallenges(challenges, signal),
    checkHosts: async (certificate) => checkCovers(certificate, await revisionsInUse(parts)),
    logger: parts.logger.child({ part: 'acme' }),
  });
  await stops.start('acme', acme);
  const certificates = new Certificates({
    ...parts,
    revisionsInUse: () => revisionsInUse(parts),
    places: () => parts.nodes.places(),
    delivery: parts.certificateDelivery,
    acme,
  });
  return { certificates, acme };
}

/** The active revision, and the newest unless it was rolled back. */
export function revisionsInUse({ rollouts, manifests }: ControllerState): Promise<RevisionContent[]> {
  const { head, newest } = rollouts;
  const isUndone = newest !== undefined && isRolloutEnded(newest.status) && newest.undone;
  const revisions = [...new Set([head.active, isUndone ? 0 : head.latest])].filter((one) => one > 0);
  return Promise.all(revisions.map((revision) => manifests.content(revision)));
}
