import { hkdfSync, subtle } from 'node:crypto';
import { armor, Decrypter, identityToRecipient } from 'age-encryption';

/** What precedes the 32 bytes of a private X25519 key in PKCS #8. */
const pkcs8Head = Buffer.from('302e020100300506032b656e04220420', 'hex');

/** The key for which people encrypt secrets. */
export interface AgeKey {
  /** The public part: `age1...`. */
  readonly recipient: string;
  /** Rejects if the armored text is damaged, or is for another key. */
  decrypt(armored: string): Promise<Uint8Array>;
}

/**
 * Derives the cluster's age key from `secrets.key`, so that every controller and every backup has it, also one from
 * before its first use. Files in users' repositories depend on this derivation: it must never change.
 */
export async function deriveAgeKey(sealingKey: Buffer): Promise<AgeKey> {
  const secret = new Uint8Array(hkdfSync('sha256', sealingKey, '', 'shoal age key for sops', 32));
  const identity = await subtle.importKey('pkcs8', Buffer.concat([pkcs8Head, secret]), 'X25519', false, [
    'deriveBits',
  ]);
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  return {
    recipient: await identityToRecipient(identity),
    decrypt: async (armored) => decrypter.decrypt(armor.decode(armored)),
  };
}
