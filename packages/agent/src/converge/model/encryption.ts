import { type ManifestService, noRedactor, type Redactor } from '@shoal/common';

/** Encrypts stored data of services with secrets, and removes secrets from texts. */
export interface Encryption {
  /** Removes secret values from texts for people. */
  readonly redactor: Redactor;
  seal(text: string): string;
  /** Decrypts what `seal` returned; errors name it `what`. Throws `permission_denied`. */
  open(sealed: string, what: string): string;
}

/** For places without secrets: nothing is encrypted. */
export const noEncryption: Encryption = {
  redactor: noRedactor,
  seal: (text) => text,
  open: (sealed) => sealed,
};

/** Whether the service's rendered texts may contain secrets or private keys. */
export function isConfidential({ secrets, certificates, signingKeys = [] }: ManifestService): boolean {
  return secrets !== undefined || certificates !== undefined || signingKeys.some(({ isPublic }) => !isPublic);
}
