import type { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:http2';
import {
  type ClockSample,
  certificateFingerprint,
  formatAddress,
  messageOf,
  parseAddress,
  presentedChain,
} from '@shoal/common';
import { type Check, failed, ok, problem } from './check.js';
import { judgeCertificate, judgeClock, type Validity } from './judge.js';
import { timeoutMs } from './ports.js';

/** The period in a certificate. */
export function validityOf({ validFrom, validTo }: X509Certificate): Validity {
  return { from: Date.parse(validFrom), until: Date.parse(validTo) };
}

/**
 * Checks the way to a controller, its certificates and its clock. No credentials are sent.
 * @param ca fingerprint of the expected CA; undefined if it is unknown
 */
export async function checkReach(controller: string, ca: string | undefined): Promise<Check[]> {
  const { host, port } = parseAddress(controller, 9898);
  const address = formatAddress({ host, port });
  let chain: X509Certificate[];
  try {
    chain = await presentedChain({ host, port, timeoutMs });
  } catch (thrown) {
    return [failed('address', thrown, remedyFor(messageOf(thrown), host, port))];
  }
  if (ca !== undefined && !chain.some((certificate) => certificateFingerprint(certificate) === ca)) {
    const remedy = 'Correct the address, or use a token or credentials from that cluster';
    return [problem('certificate', `The server at ${address} isn't a controller of this cluster`, remedy)];
  }
  // A renewed CA comes after its first certificate.
  const inForce = chain.filter((certificate) => !certificate.ca || certificate === chain.at(-1));
  const certificates = inForce.map((certificate) => {
    const [what, remedy] = certificate.ca
      ? [
          "The cluster's CA",
          "Check this host's clock. Restart the controller if the CA has expired, then run: shoal certificate renew-ca",
        ]
      : ["The controller's certificate", "Check both hosts' clocks, then restart the controller to renew it"];
    return judgeCertificate(what, validityOf(certificate), Date.now(), remedy);
  });
  return [
    ok('address', `The controller answers at ${address}`),
    ...certificates,
    judgeClock(await sampleClock(address)),
  ];
}

function remedyFor(failure: string, host: string, port: number): string {
  if (/ENOTFOUND|EAI_/.test(failure)) return `Correct the name ${host}, or add it to DNS or /etc/hosts`;
  if (failure.includes('ECONNREFUSED'))
    return `Check that the controller runs on ${host}, and listens on port ${port}`;
  return `Check that ${host} is up, and that firewalls allow TCP port ${port}`;
}

/** Reads the `date` header of the gRPC port. A wrong clock makes certificates invalid, so none is verified. */
async function sampleClock(address: string): Promise<ClockSample | undefined> {
  const before = Date.now();
  const session = connect(`https://${address}`, { rejectUnauthorized: false }).on('error', () => undefined);
  try {
    const request = session.request().on('error', () => undefined);
    const [headers] = await once(request, 'response', { signal: AbortSignal.timeout(timeoutMs) });
    const remote = Date.parse(headers.date);
    return Number.isNaN(remote) ? undefined : { before, remote, after: Date.now() };
  } catch {
    return undefined;
  } finally {
    session.destroy();
  }
}
