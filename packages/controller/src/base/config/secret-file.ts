import { readSecretLine } from '@shoal/common';

/** A secret from stored settings, in place of a file. Its text is private, so that logs and JSON can't show it. */
export class HeldSecret {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  reveal(): string {
    return this.#text;
  }
}

/** The path of a file with a secret, or the secret itself. */
export type SecretSource = string | HeldSecret;

/** Like `readSecretLine`, also for a secret from stored settings. */
export async function readSecretFile(path: SecretSource): Promise<string> {
  return path instanceof HeldSecret ? path.reveal() : await readSecretLine(path);
}
