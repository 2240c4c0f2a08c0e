import { readOnlyAdvice, readOnlyPathIn } from '../host/read-only-path.js';
import type { ObservedService } from './model/observed-service.js';
import type { SourceLine } from './tail/line-sink.js';

/** How long a warning stays without another such line, ms. */
const keptMs = 3_600_000;

/** Notices in the logs of applications that the sandbox refuses their writes. Many keep running, with a part broken. */
export class SandboxWatch {
  /** A warning has appeared, changed or expired. */
  onChanged: () => void = () => undefined;
  readonly #now: () => number;
  readonly #found = new Map<
    string,
    { readonly path: string; readonly at: number; readonly expiry: NodeJS.Timeout }
  >();
  #services: ReadonlySet<string> = new Set();

  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  observe(services: readonly ObservedService[]): void {
    this.#services = new Set(services.flatMap(({ service, isSandboxed }) => (isSandboxed ? service : [])));
  }

  /** `redact` removes secrets from a line. */
  read(service: string, lines: readonly SourceLine[], redact: (text: string) => string): void {
    if (!this.#services.has(service)) return;
    const line = lines.findLast(({ text }) => readOnlyPathIn(text) !== undefined);
    const found = line && readOnlyPathIn(redact(line.text));
    const at = line?.at ?? this.#now();
    if (!found || this.#now() - at >= keptMs) return;
    const before = this.#found.get(service);
    clearTimeout(before?.expiry);
    const expiry = setTimeout(() => this.#expire(service), keptMs).unref();
    // A program that fails on many files would report each.
    const isRecent = before !== undefined && before.path !== '' && at - before.at < 2000;
    this.#found.set(service, { path: isRecent ? before.path : found.path, at, expiry });
    if (!isRecent) this.onChanged();
  }

  /** The warning for a service whose process has run since then, in ms since the epoch. */
  warning(service: string, since: number): string | undefined {
    const found = this.#found.get(service);
    return found && found.at >= since ? readOnlyAdvice(found) : undefined;
  }

  #expire(service: string): void {
    this.#found.delete(service);
    this.onChanged();
  }
}
