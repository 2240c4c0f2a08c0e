import { createNotice, type Notice } from '@shoal/common';
import type { StoredCertificate } from '../../records/certificates/stored-certificate.js';

const formerDefaultDays = 30;

/** Certificates with the default lifetime of Shoal 0.2.0. It didn't record whether that was a choice, so they keep it. */
export function lifetimeNotices(certificates: readonly StoredCertificate[]): Notice[] {
  return certificates
    .filter((one) => one.source === 'cluster' && one.days === formerDefaultDays && !one.isLifetimeChosen)
    .map(({ name, hosts }) =>
      createNotice({
        code: 'certificate-short-lived',
        severity: 'info',
        subject: { kind: 'certificate', name },
        text: `Certificate ${name} lasts 30 days, so its services may stop after 10 days without the controller`,
        actions: [
          {
            code: 'certificate-extend',
            text: 'Extend it to 400 days, or add --days 30 to keep it',
            link: null,
            command: `shoal certificate add ${name} --cluster${hosts.map((host) => ` --host '${host}'`).join('')}`,
          },
        ],
      }),
    );
}
