import { setTimeout as pause } from 'node:timers/promises';
import {
  Backoff,
  type EnrollRequest,
  fetchCaByFingerprint,
  type KeyAndCsr,
  type Logger,
  parseAddress,
  ShoalError,
  type SignedDocument__Output,
  version,
} from '@shoal/common';
import type { AgentConfig, ClusterConfig } from '../../host/config.js';
import type { OpenProblem } from '../../host/open-problem.js';
import { retryFields } from '../../host/retry-fields.js';
import { defaultControllerPort, enrollmentClient, explainConnection, requestIdentity } from './channel.js';
import { readToken } from './configured-token.js';
import { identityOf, type NodeIdentity } from './stored-identity.js';

/** Result of an enrollment: an identity and the first lease. */
export interface EnrollmentResult {
  readonly identity: NodeIdentity;
  readonly lease: SignedDocument__Output | null;
}

/** Options of an enrollment. */
export interface EnrollOptions {
  readonly node: AgentConfig['node'];
  readonly cluster: ClusterConfig;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** The key for the enrollment, with its certificate request. The same for every attempt. */
  key(): Promise<KeyAndCsr>;
  /** Saves the identity. If that fails, the node enrolls again. */
  keep(identity: NodeIdentity): Promise<void>;
  /** Holds the reason of the last failure until an attempt succeeds. */
  readonly problem?: OpenProblem;
  readonly backoff?: Backoff;
  /** Wait after a rejection that only an operator can resolve, milliseconds. Default 60000. */
  readonly refusedMs?: number;
  readonly timeoutMs?: number;
}

/**
 * Enrolls, and retries until it succeeds or `signal` aborts. If the controller is unreachable, the waits
 * grow. Rejections that an operator must resolve (token expired, name taken, license full, ...) are logged
 * with a hint and retried every minute, because the token file or the license may be replaced.
 */
export async function enrollUntilDone(options: EnrollOptions): Promise<EnrollmentResult> {
  const { logger, signal, refusedMs = 60_000 } = options;
  const backoff = options.backoff ?? new Backoff();
  let lastRejection = '';
  const addresses = [options.cluster.controller, ...(options.cluster.alternatives ?? [])];
  for (let attempt = 0; ; attempt += 1) {
    signal.throwIfAborted();
    const controller = addresses[attempt % addresses.length] ?? options.cluster.controller;
    try {
      const enrolled = await enrollOnce({ ...options, cluster: { ...options.cluster, controller } });
      await options.keep(enrolled.identity);
      options.problem?.clear();
      return enrolled;
    } catch (thrown) {
      signal.throwIfAborted();
      const error = await explainConnection(ShoalError.from(thrown), controller);
      const away = error.code === 'unavailable' || error.code === 'deadline_exceeded';
      options.problem?.set('joining the cluster', error);
      const waitMs = away ? backoff.next() : refusedMs;
      const record = retryFields(error, waitMs);
      if (away) logger.warn(record, 'the controller cannot be reached; retrying');
      else if (error.message !== lastRejection)
        logger.error(record, 'the controller rejected the enrollment; retrying every minute');
      lastRejection = error.message;
      await pause(waitMs, undefined, { signal });
    }
  }
}

/** A stopping agent doesn't wait for a silent controller. The next start repeats the request with the same key. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener('abort', abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/** One attempt to enroll with the configured token. Rejects as soon as the signal aborts. */
export async function enrollOnce(options: Omit<EnrollOptions, 'keep'>): Promise<EnrollmentResult> {
  return await unlessAborted(requestEnrollment(options), options.signal);
}

async function requestEnrollment(options: Omit<EnrollOptions, 'keep'>): Promise<EnrollmentResult> {
  const { cluster, node, timeoutMs = 10_000 } = options;
  const token = await readToken(cluster);
  if (token === undefined) {
    throw new ShoalError('agent-token-missing', 'this node is not enrolled and no join token is configured', {
      hint: 'create one with `shoal token create`, then set cluster.token or cluster.tokenFile in agent.yaml',
    });
  }
  const { keyPem, csrPem } = await options.key();
  const { host, port } = parseAddress(cluster.controller, defaultControllerPort);
  // Verify the CA first, so that no secret is sent to another server.
  const caPem = await fetchCaByFingerprint({ host, port, fingerprint: token.caFingerprint, timeoutMs });
  const request: EnrollRequest = {
    secret: token.secret,
    clusterId: token.clusterId,
    node: node.name,
    site: node.site,
    csrPem,
    agentVersion: version,
  };
  const client = enrollmentClient(cluster.controller, caPem);
  const answer = await requestIdentity(client, timeoutMs, (options, done) =>
    client.enroll(request, options, done),
  );
  return { identity: identityOf(answer, keyPem, Date.now()), lease: answer.lease };
}
