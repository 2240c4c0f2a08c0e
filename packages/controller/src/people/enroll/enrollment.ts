import {
  type CertificateAuthority,
  type EnrollRequest__Output,
  hashSecret,
  type Identity,
  type Logger,
  type NodePlace,
  ShoalError,
  upgradeNeeded,
  validateNodeName,
  version,
} from '@shoal/common';
import { getJson, putJson, type Stored, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { GrowthGate } from '../../fleet/license/growth-gate.js';
import type { Leases } from '../../fleet/license/leases.js';
import {
  checkSiteName,
  controllerName,
  type NodeRecord,
  nameTaken,
  withCertificate,
} from '../../records/cluster/node-record.js';
import { RefusedHosts } from './refused-hosts.js';
import type { TokenRecord, Tokens } from './tokens.js';

const dayMs = 86_400_000;
/** How often enrolling is retried if others enroll at the same time. */
const attempts = 50;

export interface EnrollmentDeps {
  readonly store: Store;
  readonly tokens: Tokens;
  readonly leases: Leases;
  readonly growth: GrowthGate;
  readonly logger: Logger;
  readonly cluster: {
    readonly id: string;
    readonly name: string;
    readonly authority: CertificateAuthority;
    readonly manifestPublicKeyPem: string;
  };
  /** The current keys, the primary one first; none if gossip isn't encrypted. */
  readonly gossipKeys: () => readonly Buffer[];
  /** Rejects if a name that no node has can't be used yet. Default: all can. */
  readonly checkName?: (name: string) => Promise<void>;
  /** The services that must not start empty on a new host in this place. Default: none. */
  readonly inheritedBy?: (place: NodePlace) => readonly string[];
  /** Why the spec allows no ephemeral node in this place. Default: it does. */
  readonly conflictOf?: (place: NodePlace) => string | undefined;
  /** Removes an ephemeral node if its host is gone, and returns whether it did. */
  readonly forget?: (name: string) => Promise<boolean>;
  /** Called after storing a record. */
  readonly stored: (record: NodeRecord) => void;
}

export interface EnrollmentOptions {
  /** Lifetime of a node's certificate, ms. */
  readonly certificateTtlMs: number;
  readonly now: () => number;
}

/** Enrolls hosts as nodes, and renews their certificates. */
export class Enrollment {
  readonly #deps: EnrollmentDeps;
  readonly #options: EnrollmentOptions;
  readonly refusals: RefusedHosts;

  constructor(deps: EnrollmentDeps, options: EnrollmentOptions) {
    this.#deps = deps;
    this.#options = options;
    this.refusals = new RefusedHosts(options.now);
  }

  /**
   * Exchanges a token's secret and a signing request for a node's identity.
   *
   * The token's use and the node are stored in one transaction, so that a token can't be used too often at
   * the same time. A repeated request comes from a host that didn't receive the answer, and doesn't count as
   * another use.
   *
   * @param gossipSeeds addresses at which this host can join the gossip
   * @throws ShoalError `unauthenticated` (token), `already_exists` (name), `invalid_input` (name, site or
   * signing request), `resource_exhausted` (license)
   */
  async enroll(request: EnrollRequest__Output, gossipSeeds: readonly string[]): Promise<Identity> {
    checkRequest(request, this.#deps.cluster.id);
    try {
      const identity = await this.#enroll(request, gossipSeeds);
      this.refusals.joined(request.node);
      return identity;
    } catch (thrown) {
      this.refusals.refused(request.node, ShoalError.from(thrown));
      throw thrown;
    }
  }

  async #enroll(request: EnrollRequest__Output, gossipSeeds: readonly string[]): Promise<Identity> {
    const { store, tokens, growth, logger } = this.#deps;
    const { node: name } = request;
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      const present = await getJson<NodeRecord>(store, keys.node(name));
      const repeated = present !== undefined && isSameRequest(present.value, request);
      const token = await tokens.find(request.secret, repeated);
      if (repeated) return this.renew(name, request.csrPem, gossipSeeds);
      const { id, labels, forgetAfterMs } = token.value;
      const place = { name, site: request.site || 'default', ...(labels && { labels }) };
      checkTokenSite(token.value, place.site);
      checkVersion(request);
      if (forgetAfterMs) this.#checkEphemeral(place);
      if (present?.value.ephemeral?.token === id) await this.#replace(name);
      else if (name === controllerName || present !== undefined) throw nameTaken(name);
      await this.#deps.checkName?.(name);
      growth.check(place);
      const issued = await this.#issue(name, request.csrPem);
      const inherits = this.#deps.inheritedBy?.(place) ?? [];
      const record: NodeRecord = {
        ...place,
        ...(forgetAfterMs && { ephemeral: { token: id, forgetAfterMs } }),
        ...(inherits.length > 0 && { inherits }),
        enrolledAt: this.#options.now(),
        agentVersion: request.agentVersion.slice(0, 100),
        enrolledBy: hashesOf(request),
        certificates: [{ serial: issued.serial, notAfter: issued.notAfter }],
      };
      const isStored = await growth.enroll(place, () => this.#store(record, token));
      if (!isStored) continue;
      logger.info({ node: name, site: record.site, by: id }, 'node enrolled');
      return this.#identity(name, issued.certificatePem, gossipSeeds);
    }
    throw new ShoalError('enrolment-busy', 'Too many hosts are enrolling with this token at the same time', {
      hint: 'Try again.',
    });
  }

  #checkEphemeral(place: NodePlace): void {
    const conflict = this.#deps.conflictOf?.(place);
    if (conflict !== undefined) throw new ShoalError('node-not-ephemeral', conflict);
  }

  /** Frees the name for the next host of the same group. */
  async #replace(name: string): Promise<void> {
    if (await this.#deps.forget?.(name)) return;
    throw new ShoalError('node-name-in-use', `The node "${name}" is still running on another host`, {
      hint: 'Give each host its own name: node.name in agent.yaml.',
    });
  }

  /** Stores the token's use and the node together; false if either has changed in the meantime. */
  async #store(record: NodeRecord, token: Stored<TokenRecord>): Promise<boolean> {
    const { store, tokens, stored } = this.#deps;
    const { committed } = await store.transact({
      compare: [
        { key: keys.token(token.value.secretHash), modRevision: token.modRevision },
        { key: keys.node(record.name), modRevision: 0 },
      ],
      writes: [tokens.useWrite(token.value), putJson(keys.node(record.name), record)],
    });
    if (committed) stored(record);
    return committed;
  }

  /**
   * Issues a new certificate for a node that may have one. `replaces`: the serial of the one that it has presented.
   * @throws ShoalError `invalid_input`, `not_found`
   */
  async renew(
    name: string,
    csrPem: string,
    gossipSeeds: readonly string[],
    replaces?: string,
  ): Promise<Identity> {
    const { store, stored, logger } = this.#deps;
    const issued = await this.#issue(name, csrPem);
    const renewal = replaces === undefined ? {} : { renewal: { replaces, at: this.#options.now() } };
    const certificate = { serial: issued.serial, notAfter: issued.notAfter, ...renewal };
    const record = await updateJson<NodeRecord>(store, keys.node(name), (present) =>
      present === undefined ? undefined : withCertificate(present, certificate, this.#options.now()),
    );
    if (record === undefined) throw new ShoalError('node-unknown', `There is no node "${name}"`);
    stored(record);
    const notAfter = new Date(issued.notAfter).toISOString();
    logger.info({ node: name, notAfter }, 'node certificate renewed');
    return this.#identity(name, issued.certificatePem, gossipSeeds);
  }

  #issue(node: string, csrPem: string): ReturnType<CertificateAuthority['issueNode']> {
    const { id: clusterId, authority } = this.#deps.cluster;
    const days = this.#options.certificateTtlMs / dayMs;
    return authority.issueNode({ csrPem, clusterId, node, days, now: this.#options.now() });
  }

  #identity(node: string, certificatePem: string, gossipSeeds: readonly string[]): Identity {
    const { cluster, gossipKeys, leases } = this.#deps;
    return {
      clusterId: cluster.id,
      clusterName: cluster.name,
      node,
      certificatePem,
      caPem: cluster.authority.certificatePem,
      manifestPublicKeyPem: cluster.manifestPublicKeyPem,
      gossipKeys: [...gossipKeys()],
      gossipSeeds: [...gossipSeeds],
      lease: leases.grant(node),
    };
  }
}

function hashesOf({ secret, csrPem }: EnrollRequest__Output): { secret: string; csr: string } {
  return { secret: hashSecret(secret), csr: hashSecret(csrPem) };
}

function isSameRequest({ enrolledBy }: NodeRecord, request: EnrollRequest__Output): boolean {
  const { secret, csr } = hashesOf(request);
  return enrolledBy?.secret === secret && enrolledBy.csr === csr;
}

function checkTokenSite({ id, site: bound }: TokenRecord, site: string): void {
  if (bound === undefined || bound === site) return;
  throw new ShoalError(
    'join-token-other-site',
    `The join token ${id} is for location "${bound}", but this node is at location "${site}"`,
    {
      hint: `Set node.site in agent.yaml, or create another token: shoal token create --site ${site}`,
    },
  );
}

function checkRequest(request: EnrollRequest__Output, clusterId: string): void {
  if (request.clusterId !== clusterId) {
    throw new ShoalError('join-token-other-cluster', 'The join token belongs to another cluster', {
      hint: 'Create one on this controller: shoal token create',
    });
  }
  validateNodeName(request.node);
  if (request.site !== '') checkSiteName(request.site);
}

/** An agent of another release would get no manifest. */
function checkVersion({ node, agentVersion }: EnrollRequest__Output): void {
  const outdated = upgradeNeeded(agentVersion);
  if (outdated === undefined) return;
  const text = `${node} can't join: its agent has version ${agentVersion.slice(0, 100)}, and the controller ${version}`;
  const install = `Install version ${version} of shoal and shoal-agent on this host, and join again.`;
  throw new ShoalError('node-agent-outdated', text, {
    hint: outdated === 'agent' ? install : `${install} Or upgrade the cluster first: shoal upgrade`,
  });
}
