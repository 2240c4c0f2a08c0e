import { type KeyLike, sign } from 'node:crypto';

/** The DER tags (X.690) in signing requests and CRLs. */
export const tag = {
  integer: 0x02,
  bitString: 0x03,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  context0: 0xa0,
} as const;

/** AlgorithmIdentifier ecdsa-with-SHA256, 1.2.840.10045.4.3.2 (RFC 5758, section 3.2). */
export const ecdsaWithSha256: Buffer = Buffer.from('300a06082a8648ce3d040302', 'hex');

/** Encodes an element. */
export function der(type: number, ...contents: readonly Buffer[]): Buffer {
  const content = Buffer.concat(contents);
  const size: number[] = [];
  for (let rest = content.length; rest > 0; rest >>= 8) size.unshift(rest & 0xff);
  const length = content.length < 0x80 ? [content.length] : [0x80 + size.length, ...size];
  return Buffer.concat([Buffer.from([type, ...length]), content]);
}

/** Encodes a time as RFC 5280 demands, in section 5.1.2.4. */
export function derTime(time: Date): Buffer {
  const text = Buffer.from(time.toISOString().replace(/[-:T]|\.\d+/g, ''));
  return time.getUTCFullYear() < 2050 ? der(tag.utcTime, text.subarray(2)) : der(tag.generalizedTime, text);
}

/** An element with its ECDSA signature. */
export function signed(element: Buffer, key: KeyLike): Buffer {
  const noUnusedBits = Buffer.from([0]);
  return der(
    tag.sequence,
    element,
    ecdsaWithSha256,
    der(tag.bitString, noUnusedBits, sign('sha256', element, key)),
  );
}
