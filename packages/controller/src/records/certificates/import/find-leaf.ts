import type { KeyObject, X509Certificate } from 'node:crypto';
import { listed, ShoalError, utcTime } from '@shoal/common';
import { hostsOf } from '../certificate-details.js';
import { quotedName } from './build-chain.js';
import type { Contents, Found } from './contents.js';

/** The server's certificate with its key. */
export interface Leaf extends Found<X509Certificate> {
  readonly key: KeyObject;
}

/** Finds the one certificate whose key is in the files. @throws ShoalError `invalid_input` */
export function findLeaf({ certificates, keys }: Contents): Leaf {
  const servers = certificates.filter(({ value }) => !value.ca || hostsOf(value).length > 0);
  const [first = certificates[0]] = servers;
  if (first === undefined) {
    throw new ShoalError('certificate-not-in-files', 'The files contain no certificate', {
      hint: 'Add the file that your CA issued. A signing request (.csr) is not a certificate.',
    });
  }
  if (keys.length === 0) {
    throw new ShoalError(
      'certificate-key-missing',
      `The files contain no private key for ${describe(first)}`,
      {
        hint: 'Add the file with the key that was created for the signing request, or export a .pfx file with the key.',
      },
    );
  }
  const withKeys = (servers.length > 0 ? servers : certificates).flatMap((found) => {
    const key = keys.find(({ value }) => found.value.checkPrivateKey(value))?.value;
    return key === undefined ? [] : [{ ...found, key }];
  });
  const [leaf, ...others] = withKeys;
  if (leaf === undefined) {
    const files = listed([...new Set(keys.map(({ file }) => file))], 3);
    throw new ShoalError('certificate-key-mismatch', `The key in ${files} doesn't match ${describe(first)}`, {
      hint: 'Use the key that was created for this certificate. If it is lost, have the certificate issued again.',
    });
  }
  if (others.length === 0) return leaf;
  const each = withKeys.map((one) => `${describe(one)} (until ${utcTime(Date.parse(one.value.validTo))})`);
  throw new ShoalError(
    'certificate-ambiguous',
    `The files contain ${each.length} certificates with their keys: ${listed(each, 3, '; ')}`,
    { hint: 'Leave out all but one. Add each of the others under its own name.' },
  );
}

/** Names a certificate in a message. */
export function describe({ value, file }: Found<X509Certificate>): string {
  return `the certificate ${quotedName(value.subject ?? hostsOf(value)[0])} in ${file}`;
}
