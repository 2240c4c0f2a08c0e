import type { FixedCertificatesView } from '../api/views/signing-key-views.js';
import { listed } from '../base/text/listed.js';

/** Who needs a set's new certificate, and where it is. */
export function fixedCertificatesText({
  applications,
  metadataUrls,
  unknown,
}: FixedCertificatesView): string {
  const named = `These SAML applications need each new certificate: ${listed(applications, 50)}. It is in ${listed(metadataUrls, 5)}`;
  return [applications.length > 0 && named, unknown].filter(Boolean).join('. ');
}
