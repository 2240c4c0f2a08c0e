import { openText, ShoalError, sealText } from '@shoal/common';

/** Encrypts values of one kind, for the store or for a cookie. */
export interface Sealed<T> {
  /** @throws ShoalError if the vault's key is missing */
  seal(value: T): string;
  /** Undefined if the text was altered, or sealed with another key or context. */
  open(text: string | undefined): T | undefined;
}

/** `key`: the vault's, or why it can't be used. */
export function sealedWith<T>(key: Buffer | ShoalError, ...context: readonly string[]): Sealed<T> {
  return {
    seal(value) {
      if (ShoalError.is(key)) throw key;
      return sealText(JSON.stringify(value), key, ['sso', ...context]).toString('base64url');
    },
    open(text) {
      if (text === undefined || ShoalError.is(key)) return undefined;
      try {
        return JSON.parse(openText(Buffer.from(text, 'base64url'), key, ['sso', ...context], 'It')) as T;
      } catch {
        return undefined;
      }
    },
  };
}
