import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import { checkCovers } from '../../records/certificates/certificate-users.js';
import { feature } from '../../records/feature/feature.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { Acme, type AcmeComponents } from './acme.js';
import { type AcmeSettings, acmeSection } from './settings.js';

export interface Needs extends Omit<AcmeComponents, 'dnsProviders' | 'answerChallenges' | 'checkHosts'> {
  readonly config: { readonly acme?: AcmeSettings };
  readonly certificateDelivery: CertificateDelivery;
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
}

/** Orders and renews certificates. Its operations are among those of certificates. */
export const acme = feature({
  name: 'acme',
  settings: acmeSection,
  open(needs: Needs) {
    const acme = new Acme({
      ...needs,
      dnsProviders: needs.config.acme?.dnsProviders ?? [],
      answerChallenges: (challenges, signal) =>
        needs.certificateDelivery.answerChallenges(challenges, signal),
      checkHosts: async (certificate) => checkCovers(certificate, await needs.revisionsInUse()),
      logger: needs.logger.child({ part: 'acme' }),
    });
    return { parts: { acme }, running: acme };
  },
});
