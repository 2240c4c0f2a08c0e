import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { credentials } from '@grpc/grpc-js';
import {
  controllerChannelOptions,
  createKeyAndCsr,
  type EnrollmentClient,
  fetchCaByFingerprint,
  fromServiceError,
  type Identity__Output,
  parseAddress,
  parseJoinToken,
  ShoalError,
  services,
  version,
} from '@shoal/common';
import type { NodeIdentity } from '../../packages/agent/src/trust/enroll/stored-identity.js';

const agent = fileURLToPath(new URL('../../../packages/agent/dist', import.meta.url));
const { identityOf } = (await import(
  `${agent}/trust/enroll/stored-identity.js`
)) as typeof import('../../packages/agent/src/trust/enroll/stored-identity.js');

/** Links that one process opens in a second: the controller admits 200 of all processes together. */
const linksPerSecond = 48;

/** Enrolls nodes that have no hosts. `controller`: host:port. */
export async function* enrollNodes(
  controller: string,
  token: string,
  nodes: readonly string[],
): AsyncIterable<NodeIdentity> {
  const { caFingerprint, clusterId, secret } = parseJoinToken(token);
  const { host, port } = parseAddress(controller);
  const caPem = await fetchCaByFingerprint({ host, port, fingerprint: caFingerprint, timeoutMs: 30_000 });
  const ssl = credentials.createSsl(Buffer.from(caPem));
  const client = new (services().Enrollment)(controller, ssl, controllerChannelOptions);
  // The certificates differ, but one key for all saves time.
  const { keyPem, csrPem } = await createKeyAndCsr();
  for (const node of nodes) {
    const paced = delay(1000 / linksPerSecond);
    const request = { secret, clusterId, node, site: 'default', csrPem, agentVersion: version };
    yield identityOf(await enroll(client, request), keyPem, Date.now());
    await paced;
  }
  client.close();
}

/** Like an agent, it repeats a request whose connection was lost. */
async function enroll(
  client: EnrollmentClient,
  request: Parameters<EnrollmentClient['Enroll']>[0],
): Promise<Identity__Output> {
  for (let attempt = 1; ; attempt += 1) {
    const answer = await new Promise<Identity__Output | ShoalError>((resolve) => {
      client.Enroll(request, (error, identity) => resolve(identity ?? fromServiceError(error)));
    });
    if (!ShoalError.is(answer)) return answer;
    if (answer.code !== 'unavailable' || attempt === 10) throw answer;
    await delay(1000);
  }
}
