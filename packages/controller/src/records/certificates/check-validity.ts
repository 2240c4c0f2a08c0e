import { lengthOfTime, ShoalError, utcTime } from '@shoal/common';

/**
 * Checks that a certificate is valid now. `what` begins the message.
 * @throws ShoalError `invalid_input`
 */
export function checkValidity(
  what: string,
  { notBefore, notAfter }: { readonly notBefore: number; readonly notAfter: number },
  now: number,
): void {
  const clock = `The controller's clock shows ${utcTime(now)}. If that is wrong, correct it.`;
  if (now >= notAfter) {
    throw new ShoalError(
      'certificate-validity-ended',
      `${what} expired ${lengthOfTime(now - notAfter)} ago, at ${utcTime(notAfter)}`,
      { hint: `Get a new one from your CA. ${clock}` },
    );
  }
  if (now < notBefore) {
    throw new ShoalError(
      'certificate-validity-ahead',
      `${what} isn't valid for another ${lengthOfTime(notBefore - now)}, until ${utcTime(notBefore)}`,
      { hint: `${clock} Otherwise add the certificate after that time.` },
    );
  }
}
