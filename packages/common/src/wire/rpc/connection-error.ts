import { ShoalError } from '../../base/errors/shoal-error.js';
import { clockError } from './clock-error.js';

/** The server of a connection. */
export interface DialedServer {
  /** host:port */
  readonly address: string;
  /** The error if its certificate is from another CA. */
  readonly otherCa: { readonly message: string; readonly hint: string };
}

/**
 * Explains a gRPC connection error and what to do, if the cause can be recognized from its text. If a
 * certificate isn't valid at this time, the server is asked for it again, to include the times.
 */
export async function explainConnectionError(
  error: ShoalError,
  { address, otherCa }: DialedServer,
): Promise<ShoalError> {
  const { code, message: reason } = error;
  if (code !== 'unavailable') return error;
  if (/certificate (has expired|is not yet valid)|CERT_HAS_EXPIRED|CERT_NOT_YET_VALID/i.test(reason)) {
    return clockError(error, address, Date.now());
  }
  if (/self-signed certificate|unable to (verify|get) .*(certificate|issuer)/i.test(reason)) {
    return new ShoalError('server-other-ca', otherCa.message, { hint: otherCa.hint, cause: error });
  }
  return error;
}
