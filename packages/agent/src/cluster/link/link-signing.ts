import { fromServiceError, type LinkClient } from '@shoal/common';
import { PassingError } from '../../host/step-error.js';
import type { SignCertificate } from '../../trust/certificates/issuer.js';

const timeoutMs = 10_000;

/** Sends signing requests over the link that is open at that moment. */
export function linkSigning(client: () => LinkClient | undefined): SignCertificate {
  return (name, csrPem) =>
    new Promise((resolve, reject) => {
      const link = client();
      if (link === undefined) throw new PassingError("the controller can't be reached");
      link.SignCertificate({ name, csrPem }, { deadline: Date.now() + timeoutMs }, (failure, signed) =>
        signed === undefined ? reject(fromServiceError(failure)) : resolve(signed),
      );
    });
}
