import type { Host } from '../machine/host.js';

/** Uses one controller's REST API with an API token, from its own host, so also while that is cut off. Never retries. */
export class RestClient {
  readonly host: Host;
  readonly #token: string;

  constructor(host: Host, token: string) {
    this.host = host;
    this.#token = token;
  }

  get<T>(path: string): Promise<T> {
    return this.#send(path, []);
  }

  post<T>(path: string, body: object = {}): Promise<T> {
    return this.#send(path, ['--json', JSON.stringify(body)]);
  }

  async #send<T>(path: string, flags: readonly string[]): Promise<T> {
    const curl = 'curl -sS --fail-with-body --max-time 60 -H @-'.split(' ');
    const { code, stdout, stderr } = await this.host.exec(
      [...curl, ...flags, `http://127.0.0.1:9897/api/v1/${path}`],
      { input: `Authorization: Bearer ${this.#token}`, check: false, timeoutMs: 90_000 },
    );
    if (code !== 0) throw new Error(stdout || stderr);
    return JSON.parse(stdout) as T;
  }
}
