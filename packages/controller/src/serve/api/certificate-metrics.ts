import type { CertificateView } from '@shoal/common';
import { renewsInTime } from '@shoal/common/renews-in-time';
import { Gauge, type Registry } from 'prom-client';
import type { Certificates } from '../../records/certificates/certificates.js';

/** Adds the expiry of each certificate, and whether it will be renewed before. */
export function addCertificateMetrics(
  registry: Registry,
  certificates: Pick<Certificates, 'list'>,
  now: () => number,
): void {
  const add = (name: string, help: string, read: (view: CertificateView) => number | null): void => {
    new Gauge({
      name,
      help,
      labelNames: ['certificate'],
      registers: [registry],
      async collect() {
        const all = await certificates.list();
        this.reset();
        for (const view of all) {
          const value = read(view);
          if (value !== null) this.set({ certificate: view.name }, value);
        }
      },
    });
  };
  add('shoal_certificate_expires_seconds', 'When a certificate expires.', ({ notAfter }) =>
    notAfter === null ? null : notAfter / 1000,
  );
  add('shoal_certificate_renews', '1 while its automatic renewal is on schedule.', (view) =>
    Number(renewsInTime(view, now())),
  );
}
