import { contentHash, type KeySetContent, privateJwkOf } from '@shoal/common';

/** A version of a set of signing keys that this node has. It is kept and tried like a certificate. */
export interface HeldKeySet extends KeySetContent {
  /** See `heldNameOf`. */
  readonly name: string;
  /** Its name in the spec. */
  readonly set: string;
  readonly version: string;
  /** Names its file. It differs between a version with private keys and the same one without. */
  readonly id: string;
  readonly hasPrivateKeys: boolean;
}

/** The name of a set among certificates, none of which begins with `_`. */
export function heldNameOf(set: string): string {
  return `_jwks.${set}`;
}

/** A supplied set as this node keeps it. */
export function heldKeySetOf(set: string, version: string, content: KeySetContent): HeldKeySet {
  const hasPrivateKeys = content.keys.every(({ privateKey }) => privateKey !== '');
  const id = contentHash(`${version} ${hasPrivateKeys}`).slice(0, 16);
  return { ...content, name: heldNameOf(set), set, version, id, hasPrivateKeys };
}

/** The key that signs. */
export function currentKeyOf({ keys }: HeldKeySet): HeldKeySet['keys'][number] | undefined {
  return keys.find(({ state }) => state === 'current');
}

/** What must never be shown: each private key as PEM, and the private members of its JWK, one in a line. */
export function privateTextsOf({ keys, hasPrivateKeys }: HeldKeySet): string[] {
  if (!hasPrivateKeys) return [];
  return keys.flatMap((key) => {
    const jwk = JSON.parse(privateJwkOf(key)) as Record<string, string>;
    return [
      key.privateKey,
      ['d', 'p', 'q', 'dp', 'dq', 'qi'].flatMap((member) => jwk[member] ?? []).join('\n'),
    ];
  });
}
