/** The output of a script that prints one fact per line: a key, a space, and a value. */
export class Report {
  readonly #lines: readonly string[];

  constructor(output: string) {
    this.#lines = output.split('\n');
  }

  /** The values of this key that aren't empty. */
  all(key: string): string[] {
    return this.#lines
      .filter((line) => line.startsWith(`${key} `))
      .map((line) => line.slice(key.length).trim())
      .filter((value) => value !== '');
  }

  /** The first value; empty if there is none. */
  one(key: string): string {
    return this.all(key)[0] ?? '';
  }

  /** Each value, split into words. */
  rows(key: string): string[][] {
    return this.all(key).map((value) => value.split(/\s+/));
  }
}
