import { credentials } from '@grpc/grpc-js';
import {
  controllerChannelOptions,
  fetchCaByFingerprint,
  formatAddress,
  fromServiceError,
  type JoinToken,
  parseAddress,
  services,
} from '@shoal/common';
import type { ControllerSetup } from './controller-changes.js';

const defaultPort = 9898;
/** Long enough for an election. */
const timeoutMs = 30_000;

/** Asks any controller for the cluster's keys. Nothing is sent unless it has the CA that the token names. */
export async function requestSetup(
  server: string,
  token: JoinToken,
  host: { readonly name: string; readonly hostSecret: string },
): Promise<ControllerSetup> {
  const address = parseAddress(server, defaultPort);
  const caPem = await fetchCaByFingerprint({ ...address, fingerprint: token.caFingerprint, timeoutMs });
  const client = new (services().Enrollment)(
    formatAddress(address),
    credentials.createSsl(Buffer.from(caPem)),
    controllerChannelOptions,
  );
  const json = await new Promise<string>((resolve, reject) => {
    client.addController(
      { ...host, secret: token.secret },
      { deadline: Date.now() + timeoutMs },
      (error, answer) =>
        error === null ? resolve(String(answer?.setupJson)) : reject(fromServiceError(error)),
    );
  }).finally(() => client.close());
  return JSON.parse(json) as ControllerSetup;
}
