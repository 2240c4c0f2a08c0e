import { isIP } from 'node:net';
import { ShoalError } from '@shoal/common';

/** The section `http` of `controller.yaml`. */
export interface HttpSettings {
  readonly listen: string;
  readonly tls: 'auto' | 'off';
  readonly advertise: readonly string[];
  /** The origin that people open, as browsers write it: `https://shoal.example.com`. */
  readonly publicUrl?: string;
  /** Addresses and networks whose `X-Forwarded-For` is believed. */
  readonly trustedProxies: readonly string[];
  /** Paths of the operator's own certificate chain and key, PEM. Both are set, or none. */
  readonly certificateFile?: string;
  readonly keyFile?: string;
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };
const urlExpected = 'an address without a path, such as https://shoal.example.com';
const proxyExpected = 'an IP address or a network, such as 10.0.0.5 or 10.0.0.0/24';

/** JSON Schemas of the settings for proxies and certificates. */
export const publicHttpProperties: Readonly<Record<string, unknown>> = {
  publicUrl: { type: 'string', pattern: '^https?://[^\\s/\\\\?#@]+/?$', expected: urlExpected },
  trustedProxies: {
    type: 'array',
    items: { type: 'string', pattern: '^[0-9a-fA-F:.]+(/[0-9]{1,3})?$', expected: proxyExpected },
  },
  certificateFile: path,
  keyFile: path,
};

/** Checks what the schema can't, and normalizes the public URL. Throws `invalid_input`. */
export function readHttpSettings(http: HttpSettings): HttpSettings {
  const { publicUrl, trustedProxies, certificateFile, keyFile } = http;
  for (const proxy of trustedProxies) checkProxy(proxy);
  if ((certificateFile === undefined) !== (keyFile === undefined)) {
    throw invalid('http.certificateFile and http.keyFile: expected both, found only one');
  }
  if (certificateFile !== undefined && http.tls === 'off') {
    throw invalid("http.certificateFile can't be used while http.tls is off");
  }
  if (publicUrl === undefined) return http;
  if (URL.parse(publicUrl) === null)
    throw invalid(`http.publicUrl: expected ${urlExpected}, found ${publicUrl}`);
  return { ...http, publicUrl: new URL(publicUrl).origin };
}

function checkProxy(proxy: string): void {
  const [address = '', bits = '1'] = proxy.split('/');
  if (isIP(address) === 0 || Number(bits) > (isIP(address) === 4 ? 32 : 128)) {
    throw invalid(`http.trustedProxies: expected ${proxyExpected}, found ${proxy}`);
  }
  if (Number(bits) === 0) {
    throw invalid(
      `http.trustedProxies: ${proxy} would let any client choose its address. List only your proxies`,
    );
  }
}

function invalid(message: string): ShoalError {
  return new ShoalError('http-setting-invalid', message);
}
