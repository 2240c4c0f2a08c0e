import type { CertificateView } from '@shoal/common';
import { renewsInTime } from '@shoal/common/renews-in-time';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import type { CertificateDelivery } from '../../fleet/certificate-delivery/certificate-delivery.js';
import { feature } from '../../records/feature/feature.js';
import type { Acme } from '../acme/acme.js';
import { Authorities, type AuthoritiesDeps } from './authorities.js';
import { Certificates, type CertificatesDeps } from './certificates.js';
import { lifetimeNotices } from './lifetime-notices.js';
import { operations } from './operations.js';
import { alertCodes, certificateProblems } from './problems.js';
import { Revocations, type RevocationsDeps } from './revocations.js';
import { type CertificateScopes, scopedCertificates } from './scoped.js';

export interface FeatureDeps
  extends Omit<CertificatesDeps, 'delivery' | 'acme'>,
    AuthoritiesDeps,
    RevocationsDeps {
  readonly certificateDelivery: CertificateDelivery;
  readonly acme: Acme;
  readonly scopes: CertificateScopes;
}

export const certificates = feature({
  name: 'certificates',
  alertCodes,
  operations,
  async open(deps: FeatureDeps) {
    const { acme, certificateDelivery, now } = deps;
    const certificates = new Certificates({ ...deps, delivery: certificateDelivery });
    const [authorities, revocations] = [new Authorities(deps), new Revocations(deps)];
    await authorities.load();
    return {
      parts: { certificates, authorities, acme, certificateDelivery },
      running: revocations,
      notices: async () => [
        ...(await authorities.notices()),
        ...(await revocations.notices()),
        ...certificateDelivery.identityNotices(),
        ...lifetimeNotices(deps.certificateStore.list()),
      ],
      conditions: async () => certificateProblems(await certificates.list(), now()),
      metrics(registry) {
        const add = (
          name: string,
          help: string,
          read: (view: CertificateView) => number | boolean | undefined,
        ) =>
          addSeries(registry, name, help, ['certificate'], async () =>
            (await certificates.list()).map((view) => [{ certificate: view.name }, read(view)]),
          );
        add('shoal_certificate_expires_seconds', 'When a certificate expires.', ({ notAfter }) =>
          notAfter === null ? undefined : notAfter / 1000,
        );
        add('shoal_certificate_renews', '1 while its automatic renewal is on schedule.', (view) =>
          renewsInTime(view, now()),
        );
      },
    };
  },
  scoped: (parts, reach) => scopedCertificates(parts, reach),
});
