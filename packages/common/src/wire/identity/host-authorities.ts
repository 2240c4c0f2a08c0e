import { readFile } from 'node:fs/promises';
import { rootCertificates } from 'node:tls';

/**
 * Files with the certificate authorities that a host trusts: Debian, Red Hat, SUSE, macOS. Administrators
 * add their company's authorities there.
 */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** PEM certificates of the authorities that Node.js and the host trust. */
export async function hostAuthorities(env: NodeJS.ProcessEnv = process.env): Promise<string[]> {
  const named = [env['SSL_CERT_FILE'], env['NODE_EXTRA_CA_CERTS']];
  const texts = await Promise.all(
    [...named, ...bundles].map((path) => (path === undefined ? '' : readFile(path, 'utf8').catch(() => ''))),
  );
  return [...rootCertificates, ...texts.filter((text) => text !== '')];
}
