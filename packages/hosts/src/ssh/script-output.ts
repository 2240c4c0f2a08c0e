const mostCharacters = 4_000_000;

/** One stream of a session. Keeps what is between the marks, and drops banners before and after them. */
export class ScriptOutput {
  started = false;
  /** The script's exit code, once it has ended. */
  code: number | undefined;
  readonly #mark: RegExp;
  readonly #onLine: (line: string) => void;
  #text = '';
  #unfinished = '';

  constructor(mark: string, onLine: (line: string) => void) {
    this.#mark = new RegExp(`${mark}:(start|\\d+)$`);
    this.#onLine = onLine;
  }

  get text(): string {
    return this.#text.slice(-mostCharacters);
  }

  add(text: string): void {
    const lines = (this.#unfinished + text).split('\n');
    this.#unfinished = (lines.pop() ?? '').slice(-2 * mostCharacters);
    for (const line of lines) if (this.code === undefined) this.#addLine(line);
    if (this.#text.length > 2 * mostCharacters) this.#text = this.text;
  }

  #addLine(line: string): void {
    const mark = this.#mark.exec(line);
    if (!this.started) {
      this.started = mark !== null;
      return;
    }
    if (mark !== null) this.code = Number(mark[1]);
    const own = mark === null ? `${line}\n` : line.slice(0, mark.index);
    this.#text += own;
    if (own !== '') this.#onLine(own.replace(/\r?\n$/, ''));
  }
}
