import { type KeyLike, sign } from 'node:crypto';
import * as asn1 from 'asn1js';

/*
 * Two messages that are put together with asn1js, because the generators of the X.509 library don't fit: loading that
 * library would take over 10 MB in each agent, and it compares each entry of a CRL with all others.
 */

const sequence = (...value: asn1.AsnType[]) => new asn1.Sequence({ value });
const tagged = (...value: asn1.AsnType[]) =>
  new asn1.Constructed({ idBlock: { tagClass: 3, tagNumber: 0 }, value });
const oid = (value: string) => new asn1.ObjectIdentifier({ value });
const encoded = (bytes: ArrayBuffer | Uint8Array) => asn1.fromBER(bytes).result;
const ecdsaWithSha256 = sequence(oid('1.2.840.10045.4.3.2'));

/** RFC 5280, section 5.1.2.4. */
function time(at: Date): asn1.AsnType {
  const valueDate = new Date(Math.floor(at.getTime() / 1000) * 1000);
  return at.getUTCFullYear() < 2050
    ? new asn1.UTCTime({ valueDate })
    : new asn1.GeneralizedTime({ valueDate });
}

function signed(content: asn1.Sequence, key: KeyLike): Uint8Array {
  const valueHex = sign('sha256', new Uint8Array(content.toBER()), key);
  return new Uint8Array(sequence(content, ecdsaWithSha256, new asn1.BitString({ valueHex })).toBER());
}

/** A certificate signing request (RFC 2986) without a subject. `spki`: the public half of the ECDSA key, as DER. */
export function signingRequestDer(spki: Uint8Array, key: KeyLike): Uint8Array {
  return signed(sequence(new asn1.Integer({ value: 0 }), sequence(), encoded(spki), tagged()), key);
}

/** What a CRL states. `issuer` and the extension `keyIdentifier` are DER, and `serials` are hexadecimal. */
export interface CrlContent {
  readonly issuer: ArrayBuffer;
  readonly keyIdentifier: ArrayBuffer;
  readonly thisUpdate: Date;
  readonly nextUpdate: Date;
  readonly revokedAt: Date;
  readonly serials: readonly string[];
}

/** A CRL (RFC 5280) that is signed with an ECDSA key. */
export function crlDer(crl: CrlContent, key: KeyLike): Uint8Array {
  // Blueprints find entries by their reasonCode, cessationOfOperation.
  const reason = new asn1.OctetString({ valueHex: new asn1.Enumerated({ value: 5 }).toBER() });
  const details = [time(crl.revokedAt), sequence(sequence(oid('2.5.29.21'), reason))];
  const entries = crl.serials.map((serial) =>
    sequence(new asn1.Integer({ valueHex: Buffer.from(serial, 'hex') }), ...details),
  );
  const list = sequence(
    new asn1.Integer({ value: 1 }),
    ecdsaWithSha256,
    encoded(crl.issuer),
    time(crl.thisUpdate),
    time(crl.nextUpdate),
    ...(entries.length === 0 ? [] : [new asn1.Sequence({ value: entries })]),
    tagged(sequence(encoded(crl.keyIdentifier))),
  );
  return signed(list, key);
}
