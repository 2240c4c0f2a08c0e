import { randomBytes } from 'node:crypto';
import {
  createTokenKey,
  type KeySetContent,
  type KeySetNeed,
  keySetForNode,
  keySettingsOf,
  type Logger,
  type Spec,
  type SuppliedKeySet,
  sealForKey,
  type TokenKey,
} from '@shoal/common';
import { versionOf } from '../../records/signing-keys/key-set.js';
import type { KeySetStore } from '../../records/signing-keys/key-set-store.js';
import type { Session } from '../nodes/session.js';

export interface KeySetSupplyDeps {
  readonly clusterId: string;
  readonly keySetStore: Pick<KeySetStore, 'get' | 'contentOf'>;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Makes the part of a node's supply that has its signing keys. */
export class KeySetSupply {
  readonly #deps: KeySetSupplyDeps;
  /** By algorithm. They never sign, so all dry runs share them. */
  readonly #throwaway = new Map<string, Promise<TokenKey>>();

  constructor(deps: KeySetSupplyDeps) {
    this.#deps = deps;
  }

  /** Changes whenever `sealed` would have other content. */
  describe(needs: readonly KeySetNeed[]): unknown[] {
    return needs.map(({ name, isPublic }) => {
      const set = this.#deps.keySetStore.get(name);
      return [set && versionOf(set), isPublic];
    });
  }

  /** Sets that can't be decrypted are logged and left out; the node then keeps the version in force. */
  sealed(session: Session, needs: readonly KeySetNeed[]): SuppliedKeySet[] {
    const { keySetStore, logger } = this.#deps;
    return needs.flatMap(({ name, isPublic }) => {
      const set = keySetStore.get(name);
      try {
        return set ? this.#seal(session, name, versionOf(set), keySetStore.contentOf(set, isPublic)) : [];
      } catch (err) {
        logger.error({ err, node: session.node, signingKey: name }, 'signing key not sent');
        return [];
      }
    });
  }

  /** Throwaway keys for a dry run of this spec. The node only uses those of sets that it doesn't have. */
  async forCheck(
    session: Session,
    needs: readonly KeySetNeed[],
    spec: Pick<Spec, 'signingKeys'>,
  ): Promise<SuppliedKeySet[]> {
    const sets = needs.map(async ({ name }) => {
      const { algorithm, cacheMs, tokenMs } = keySettingsOf(spec.signingKeys?.[name] ?? {});
      const key = this.#throwaway.get(algorithm) ?? createTokenKey('dry run', algorithm, this.#deps.now());
      this.#throwaway.set(algorithm, key);
      return this.#seal(session, name, randomBytes(8).toString('hex'), {
        serial: 0,
        cacheSeconds: cacheMs / 1000,
        tokenSeconds: tokenMs / 1000,
        keys: [{ ...(await key), state: 'current' }],
      });
    });
    return (await Promise.all(sets)).flat();
  }

  #seal(
    { node, publicKey }: Session,
    name: string,
    version: string,
    content: KeySetContent,
  ): SuppliedKeySet[] {
    if (publicKey === undefined) return [];
    const context = keySetForNode(this.#deps.clusterId, node, name, version);
    return [{ name, version, sealed: sealForKey(JSON.stringify(content), publicKey, context) }];
  }
}
