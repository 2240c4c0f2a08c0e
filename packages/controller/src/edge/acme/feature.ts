import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import { checkCovers } from '../../records/certificates/certificate-users.js';
import { feature } from '../../records/feature/feature.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { Acme, type AcmeDeps } from './acme.js';
import { type AcmeSettings, acmeSection } from './settings.js';

export interface FeatureDeps extends Omit<AcmeDeps, 'dnsProviders' | 'answerChallenges' | 'checkHosts'> {
  readonly config: { readonly acme?: AcmeSettings };
  readonly certificateDelivery: CertificateDelivery;
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
}

/** Orders and renews certificates. Its operations are among those of certificates. */
export const acme = feature({
  name: 'acme',
  settings: acmeSection,
  open(deps: FeatureDeps) {
    const acme = new Acme({
      ...deps,
      dnsProviders: deps.config.acme?.dnsProviders ?? [],
      answerChallenges: (challenges, signal) => deps.certificateDelivery.answerChallenges(challenges, signal),
      checkHosts: async (certificate) => checkCovers(certificate, await deps.revisionsInUse()),
      logger: deps.logger.child({ part: 'acme' }),
    });
    return { parts: { acme }, running: acme };
  },
});
