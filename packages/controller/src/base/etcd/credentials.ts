import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { messageOf, readTextFile, ShoalError } from '@shoal/common';
import type { EtcdSettings } from '../config/store-settings.js';

/** The content of the files that `store.etcd` names. */
export interface Credentials {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly password: string | undefined;
  /** When the client certificate is valid, ms since 1970. */
  readonly issuedAt: number | undefined;
  readonly expiresAt: number | undefined;
}

type FileSetting = 'caFile' | 'certificateFile' | 'keyFile' | 'passwordFile';

/** @throws ShoalError `etcd-settings-invalid` if a file can't be read or has the wrong content */
export async function readCredentials(settings: EtcdSettings): Promise<Credentials> {
  const invalid = (name: FileSetting, text: string) =>
    new ShoalError('etcd-settings-invalid', `store.etcd.${name}: ${settings[name]} ${text}`);

  async function read<T>(name: FileSetting, expected: string, parse: (text: string) => T) {
    const path = settings[name];
    if (path === undefined) return undefined;
    const content = await readTextFile(path).catch((thrown) => {
      throw invalid(name, `can't be read: ${messageOf(thrown)}`);
    });
    const text = content.replace(/\r\n?/g, '\n').trim();
    if (text === '') throw invalid(name, `is empty; expected ${expected}`);
    try {
      return { text, parsed: parse(text) };
    } catch {
      throw invalid(name, `doesn't contain ${expected}`);
    }
  }

  const certificate = (name: FileSetting) =>
    read(name, 'a valid certificate in PEM format', (text) => {
      // This also rejects a chain that is only half written.
      if (name === 'certificateFile') createSecureContext({ cert: text });
      return new X509Certificate(text);
    });
  const ca = await certificate('caFile');
  const cert = await certificate('certificateFile');
  const key = await read('keyFile', 'an unencrypted private key in PEM format', createPrivateKey);
  if (cert && key && !cert.parsed.checkPrivateKey(key.parsed))
    throw invalid('keyFile', `isn't the key of ${settings.certificateFile}`);
  return {
    ca: ca?.text,
    cert: cert?.text,
    key: key?.text,
    password: (await read('passwordFile', 'a password', String))?.text,
    issuedAt: cert && Date.parse(cert.parsed.validFrom),
    expiresAt: cert && Date.parse(cert.parsed.validTo),
  };
}
