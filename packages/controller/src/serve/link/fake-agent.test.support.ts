import assert from 'node:assert';
import { once } from 'node:events';
import { type ClientDuplexStream, credentials } from '@grpc/grpc-js';
import {
  type AgentMessage,
  applyDelta,
  type BatchAck__Output,
  type Checkpoint,
  type ControllerMessage__Output,
  controllerChannelOptions,
  createKeyAndCsr,
  decompressContent,
  type FoundProgram,
  fetchCaByFingerprint,
  fromServiceError,
  headFor,
  type Identity__Output,
  type Manifest,
  type ManifestHead,
  manifestContent,
  manifestHash,
  manifestOfHead,
  type NodeReport,
  type Offer__Output,
  parseAddress,
  parseJoinToken,
  type SharedHead,
  type StatBatch,
  services,
  verifyDocument,
  version,
} from '@shoal/common';

type Grpc = ReturnType<typeof services>;
/** How a fake agent reacts to an offer. */
export type Behavior = 'converge' | 'fail' | 'hold';

/** The identity of a fake agent, which survives restarts of both sides. */
export interface FakeIdentity extends Pick<Identity__Output, 'certificatePem' | 'caPem' | 'node'> {
  readonly keyPem: string;
  readonly manifestPublicKeyPem: string;
}

/** Enrolls like an agent: checks the CA, then sends secret and signing request. */
export async function enroll(
  address: string,
  token: string,
  node: string,
  site = 'default',
): Promise<FakeIdentity> {
  const { caFingerprint, clusterId, secret } = parseJoinToken(token);
  const { host, port } = parseAddress(address);
  const caPem = await fetchCaByFingerprint({ host, port, fingerprint: caFingerprint, timeoutMs: 5000 });
  const { keyPem, csrPem } = await createKeyAndCsr();
  const client = new (services().Enrollment)(
    address,
    credentials.createSsl(Buffer.from(caPem)),
    controllerChannelOptions,
  );
  try {
    const identity = await new Promise<Identity__Output>((resolve, reject) => {
      const request = { secret, clusterId, node, site, csrPem, agentVersion: version };
      client.Enroll(request, (error, answer) =>
        answer === undefined ? reject(fromServiceError(error)) : resolve(answer),
      );
    });
    return { ...identity, keyPem };
  } finally {
    client.close();
  }
}

/** Renews a certificate like an agent, which gives a renamed node its new name. */
export async function renew(address: string, old: FakeIdentity): Promise<FakeIdentity> {
  const { keyPem, csrPem } = await createKeyAndCsr();
  const client = new (services().Enrollment)(address, credentialsOf(old), controllerChannelOptions);
  return new Promise<FakeIdentity>((resolve, reject) => {
    client.Renew({ csrPem }, (error, answer) =>
      answer === undefined ? reject(fromServiceError(error)) : resolve({ ...answer, keyPem }),
    );
  }).finally(() => client.close());
}

function credentialsOf({ caPem, keyPem, certificatePem }: FakeIdentity) {
  return credentials.createSsl(Buffer.from(caPem), Buffer.from(keyPem), Buffer.from(certificatePem));
}

const idle: NodeReport = { full: true, state: 'IDLE', services: [], runningHash: '', runningRevision: 0 };

/** A node for tests. It uses the agents' protocol, and converges immediately, fails or never answers. */
export class FakeAgent {
  /** What runs on its host. */
  programs: readonly FoundProgram[] = [];
  version: string = version;
  readonly identity: FakeIdentity;
  behavior: Behavior = 'converge';
  report: NodeReport = idle;
  /** It requests the complete manifest instead of each delta. */
  refusesDeltas = false;
  /** Serial of its last lease, reported when it connects. */
  leaseSerial = 0;
  /** Its last checkpoint; undefined: it takes no part in checkpoints. */
  checkpoint: Checkpoint | undefined;
  /** False: its host is gone, but its connection is still open. */
  isAlive = true;
  facts: Readonly<Record<string, string>> = { kernel: 'test' };
  /** Identifies the process. */
  instanceId = 'x';
  gossipAddress = '127.20.9.9:9896';
  readonly offers: Manifest[] = [];
  readonly received: ControllerMessage__Output[] = [];
  readonly #byHash = new Map<string, Manifest>();
  readonly #link: InstanceType<Grpc['Link']>;
  #stream: ClientDuplexStream<AgentMessage, ControllerMessage__Output> | undefined;
  #sequence = 0;
  /** Number of the last offer. */
  #attempt = 0;
  #heldOffer: Offer__Output | undefined;
  #ended: Promise<Error | undefined> = Promise.resolve(undefined);

  constructor(address: string, identity: FakeIdentity) {
    this.identity = identity;
    this.#link = new (services().Link)(address, credentialsOf(identity), {
      ...controllerChannelOptions,
      'grpc.max_receive_message_length': 16 * 1024 * 1024,
    });
  }

  /** Opens the control stream; resolves with the welcome. */
  async connect(site = 'default'): Promise<ControllerMessage__Output> {
    const stream = this.#link.Control();
    this.#stream = stream;
    this.#sequence = 0;
    this.#ended = new Promise((resolve) => {
      stream.once('error', resolve);
      stream.once('end', () => resolve(undefined));
    });
    stream.on('error', () => undefined);
    stream.on('data', (message: ControllerMessage__Output) => this.#take(message));
    const first = once(stream, 'data') as Promise<[ControllerMessage__Output]>;
    const hello = {
      agentVersion: this.version,
      instanceId: this.instanceId,
      facts: this.facts,
      site,
      gossipAddress: this.gossipAddress,
      checkpoint:
        this.checkpoint === undefined
          ? null
          : { mark: this.checkpoint.mark ?? null, hasCopy: Boolean(this.checkpoint.copy?.length) },
      leaseSerial: this.leaseSerial,
    };
    this.send({ hello, report: this.report });
    return (await first)[0];
  }

  send(message: AgentMessage, sequence: number = this.#sequence + 1): void {
    this.#sequence = sequence;
    this.#stream?.write({ ...message, sequence });
  }

  /** Sends a full report with these changes. */
  sendReport(part: NodeReport): void {
    this.report = { ...this.report, ...part };
    this.send({ report: this.report });
  }

  #take(message: ControllerMessage__Output): void {
    this.received.push(message);
    if (message.checkpoint !== null) this.checkpoint = message.checkpoint;
    if (message.stateCopy !== null)
      this.send({ stateCopy: { id: message.stateCopy.id, copy: this.checkpoint?.copy ?? '' } });
    if (message.reportFullState) this.send({ report: this.report });
    if (message.members !== null && this.isAlive) {
      const member = {
        name: 'm',
        address: '127.20.0.9',
        port: 1,
        state: 'alive',
        tags: {},
        incarnation: 1,
        since: 2,
      };
      this.send({ membersResult: { id: message.members.id, membersJson: JSON.stringify([member]) } });
    }
    if (message.check !== null) {
      const differences = [{ service: 'web', step: 'conf', difference: '+new' }];
      this.send({ checkResult: { id: message.check.id, differences } });
    }
    if (message.findPrograms)
      this.send({
        programsResult: { id: message.findPrograms, programsJson: JSON.stringify(this.programs) },
      });
    if (message.serviceFiles)
      this.send({ serviceFilesResult: { id: message.serviceFiles.id, filesJson: '[]' } });
    if (message.leftovers) this.send({ leftoversResult: { id: message.leftovers.id, leftoversJson: '[]' } });
    if (message.answers) this.send({ answersResult: { id: message.answers.id } });
    if (message.pool) this.send({ poolResult: { id: message.pool.id } });
    if (message.openRequests) this.send({ openRequestsResult: { id: message.openRequests.id } });
    if (message.reach) this.send({ reachResult: { id: message.reach.id } });
    if (message.probe) this.send({ probeResult: { id: message.probe.id, tcp: 'unknown', udp: 'unknown' } });
    if (message.serviceReport)
      this.send({ serviceReportResult: { id: message.serviceReport.id, rowsJson: '[]' } });
    if (message.visitors)
      this.send({
        visitorsResult: { id: message.visitors, firewallJson: this.report.host?.firewallJson ?? '' },
      });
    if (message.findData) this.send({ findDataResult: { id: message.findData.id } });
    if (message.repair !== null) this.send({ repairResult: { id: message.repair.id } });
    if (message.offer !== null) this.#offered(message.offer);
  }

  #offered(offer: Offer__Output): void {
    const { delta, hash, revision, attempt } = offer;
    const held = this.#byHash.get(delta?.base ?? '');
    if (delta !== null && (this.refusesDeltas || held === undefined)) {
      this.send({ fullOffer: { revision, hash, reason: 'test' } });
      return;
    }
    this.#attempt = attempt;
    this.#heldOffer = this.behavior === 'hold' ? offer : undefined;
    const manifest = this.#manifestOf(offer, held);
    this.offers.push(manifest);
    this.#byHash.set(manifestHash(manifest), manifest);
    const event = {
      revision,
      hash,
      service: 'web',
      step: 'conf',
      kind: 'started',
      text: 'checking',
      atMs: Date.now(),
    };
    this.send({ stepEvents: [event] });
    if (this.behavior === 'hold') this.sendReport({ state: 'CONVERGING', convergingHash: hash });
    if (this.behavior === 'fail') {
      const failure = {
        service: 'web',
        step: 'conf',
        message: 'nginx -t failed',
        output: 'nginx: [emerg]',
        undone: true,
      };
      this.sendReport({
        state: 'FAILED',
        failedHash: hash,
        failedRevision: revision,
        failedAttempt: attempt,
        attempt,
        failure,
        convergingHash: '',
      });
    }
    if (this.behavior === 'converge') this.finish(hash, revision);
  }

  #manifestOf({ manifest, delta, compressed }: Offer__Output, base: Manifest | undefined): Manifest {
    const { node, manifestPublicKeyPem } = this.identity;
    if (manifest) return verifyDocument<Manifest>(manifest, manifestPublicKeyPem, 'manifest');
    const signed = (delta ?? compressed)?.head ?? assert.fail('The offer has no manifest');
    const head = verifyDocument<ManifestHead | SharedHead>(signed, manifestPublicKeyPem, 'manifest');
    const content =
      delta && base
        ? applyDelta(manifestContent(base), delta.parts, delta.size)
        : decompressContent(compressed?.content ?? Buffer.alloc(0));
    return manifestOfHead(headFor(head, node), content);
  }

  /** Finishes its last offer, if it holds that. */
  finishHeld(): void {
    if (this.#heldOffer) this.finish(this.#heldOffer.hash, this.#heldOffer.revision);
  }

  /** Reports that it runs a manifest. */
  finish(hash: string, revision: number): void {
    this.#heldOffer = undefined;
    this.sendReport({
      state: 'IDLE',
      runningHash: hash,
      runningRevision: revision,
      failedHash: '',
      failedRevision: 0,
      failure: null,
      convergingHash: '',
      attempt: this.#attempt,
    });
  }

  /** Sends one batch of log lines. Resolves with the acknowledgment. */
  async shipLogs(
    spoolId: string,
    sequences: readonly number[],
    fields: object = {},
  ): Promise<BatchAck__Output> {
    const records = sequences.map((sequence) => ({
      sequence,
      atMs: 1000 + sequence,
      service: 'web',
      source: 'access',
      line: `line ${sequence}`,
      ...fields,
    }));
    return ship(this.#link.ShipLogs(), { spoolId, records });
  }

  /** A stream of logs that stays open. */
  openLogs(): ReturnType<InstanceType<Grpc['Link']>['ShipLogs']> {
    return this.#link.ShipLogs();
  }

  /** Sends one batch of samples. Resolves with the acknowledgment. */
  shipStats(batch: StatBatch): Promise<BatchAck__Output> {
    return ship(this.#link.ShipStats(), batch);
  }

  /** Resolves with the certificate that the cluster's CA for services issues for the request. */
  sign(name: string, csrPem: string, service = ''): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#link.SignCertificate({ name, csrPem, service }, (error, signed) =>
        signed === undefined ? reject(fromServiceError(error)) : resolve(signed.certificatePem),
      );
    });
  }

  /** Closes the control stream. */
  disconnect(): void {
    this.#stream?.cancel();
  }

  /** The error that ended the control stream; undefined if it ended normally. */
  ended(): Promise<Error | undefined> {
    return this.#ended;
  }

  close(): void {
    this.disconnect();
    this.#link.close();
  }
}

async function ship<M>(stream: ClientDuplexStream<M, BatchAck__Output>, batch: M): Promise<BatchAck__Output> {
  const acked = once(stream, 'data') as Promise<[BatchAck__Output]>;
  stream.write(batch);
  const [ack] = await acked;
  stream.end();
  await once(stream, 'end');
  return ack;
}
