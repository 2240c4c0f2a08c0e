import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { meantOrKnown, type OperationInput, ShoalError } from '@shoal/common';
import { parseChain } from '../../records/certificates/certificate-details.js';
import type { DnsProvider } from './settings.js';

/** What is ordered, and where. Renewals repeat it. */
export interface OrderSettings {
  /** The URL of the CA's directory. */
  readonly directory: string;
  /** PEM. Undefined: the CAs that the host trusts. */
  readonly directoryCa?: string | undefined;
  /** In lower case and ASCII. */
  readonly hosts: readonly string[];
  /** Undefined: HTTP-01. */
  readonly dnsProvider?: string | undefined;
  readonly keyType: 'ecdsa' | 'rsa';
  /** Undefined: the CA's default. */
  readonly profile?: string | undefined;
}

const directories: ReadonlyMap<string, string> = new Map([
  ['letsencrypt', 'https://acme-v02.api.letsencrypt.org/directory'],
  ['letsencrypt-staging', 'https://acme-staging-v02.api.letsencrypt.org/directory'],
  ['google', 'https://dv.acme-v02.api.pki.goog/directory'],
  ['google-staging', 'https://dv.acme-v02.test-api.pki.goog/directory'],
  ['zerossl', 'https://acme.zerossl.com/v2/DV90'],
]);

const label = '[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?';
const hostPattern = new RegExp(`^(\\*\\.)?(${label}\\.)*${label}$`);

/** Checks an order before anything is sent. @throws ShoalError `invalid_input`, `failed_precondition` */
export function orderSettingsOf(
  input: OperationInput<'certificate.order'>,
  providers: readonly DnsProvider[],
): OrderSettings {
  const { directory = 'letsencrypt', directoryCa, dnsProvider, keyType = 'ecdsa', profile } = input;
  const hosts = [...new Set(input.hosts.map(hostOf))];
  const wildcard = hosts.find((host) => host.startsWith('*.'));
  if (dnsProvider !== undefined) findProvider(dnsProvider, providers);
  else if (wildcard !== undefined) {
    throw new ShoalError('acme-order-invalid', `${wildcard} is a wildcard, which needs DNS-01`, {
      hint: 'Add a provider to acme.dnsProviders in controller.yaml, and name it in the order (--dns-provider).',
    });
  }
  return {
    directory: directoryOf(directory),
    directoryCa: directoryCa === undefined ? undefined : certificatesIn(directoryCa),
    hosts,
    dnsProvider,
    keyType,
    profile,
  };
}

/** @throws ShoalError `failed_precondition` */
export function findProvider(name: string, providers: readonly DnsProvider[]): DnsProvider {
  const found = providers.find((provider) => provider.name === name);
  if (found !== undefined) return found;
  const names = providers.map((provider) => provider.name);
  throw new ShoalError(
    'acme-dns-provider-unknown',
    `There is no DNS provider "${name}"${meantOrKnown(name, names)}`,
    { hint: 'Add it to acme.dnsProviders in controller.yaml on every controller, and restart them.' },
  );
}

function hostOf(text: string): string {
  const host = /[/?#\\\s]/.test(text) ? '' : domainToASCII(text).replace(/\.$/, '');
  if (host.length <= 253 && hostPattern.test(host) && isIP(host) === 0) return host;
  throw new ShoalError('acme-order-invalid', `${JSON.stringify(text)} isn't a host name`, {
    hint: "Use a name such as shop.example or '*.shop.example'. IP addresses can't be ordered.",
  });
}

function directoryOf(text: string): string {
  const url = directories.get(text) ?? text;
  const parsed = url.startsWith('https://') ? URL.parse(url) : null;
  if (parsed !== null) return parsed.href;
  throw new ShoalError(
    'acme-order-invalid',
    `${JSON.stringify(text)} is neither an https:// URL nor a known CA${meantOrKnown(text, [...directories.keys()])}`,
  );
}

/** Leaves out everything else in the text, such as a key. */
function certificatesIn(pem: string): string {
  let certificates: X509Certificate[] = [];
  try {
    certificates = parseChain(pem);
  } catch {
    // A damaged certificate gets the same message as none.
  }
  if (certificates.length > 0) return certificates.join('');
  throw new ShoalError('acme-order-invalid', "The directory's CA isn't a certificate in PEM format");
}
