import type { LogSource } from '@shoal/common';
import type { LineSink, SourceLine } from '../tail/line-sink.js';
import { callOfLine } from '../traffic/call-of-line.js';
import { type LoggedRequest, requestOfLine } from '../traffic/request-of-line.js';
import { isAlwaysKept, type SamplingRule } from './sampling-rule.js';

/** Counting can run far ahead of sending. Decisions beyond this number are made again. */
const mostDecisions = 8192;

/** Selects the lines of an access log that are sent, after they were counted. */
export class LineSampler {
  readonly #source: LogSource;
  readonly #rule: () => SamplingRule | undefined;
  readonly #decisions = new Map<SourceLine, boolean>();

  /** `rule`: the present one; undefined: all lines are kept. */
  constructor(source: LogSource, rule: () => SamplingRule | undefined) {
    this.#source = source;
    this.#rule = source.traffic === undefined ? () => undefined : rule;
  }

  /** Lines without a request are always kept. The sample is random, because every nth line could be the same request. */
  keeps(request: LoggedRequest | undefined): boolean {
    const rule = this.#rule();
    if (rule === undefined || request === undefined) return true;
    return isAlwaysKept(request, rule) || Math.random() < rule.share;
  }

  /** Decides with what counting has found, so that the line isn't parsed again. */
  counted(line: SourceLine, request: LoggedRequest | undefined): void {
    if (this.#rule() === undefined) return;
    if (this.#decisions.size >= mostDecisions) this.#decisions.clear();
    this.#decisions.set(line, this.keeps(request));
  }

  /** Passes on the lines that are kept, and saves the position after all of them. Each call has lines of one file. */
  filtering(sink: LineSink): LineSink {
    const labeled = this.labeling(sink);
    const append: LineSink['append'] = async (lines, signal) => {
      if (this.#rule() === undefined) return sink.append(lines, signal);
      const kept = lines.filter((line) => this.#decisions.get(line) ?? this.keeps(this.#requestOf(line)));
      this.#decisions.clear();
      const { key, position } = lines.at(-1) ?? {};
      if (key === undefined || position === undefined) return labeled.append(kept, signal);
      const last = kept.pop();
      if (last !== undefined) return labeled.append([...kept, { ...last, key, position }], signal);
      // On a full disk, only a position with a line is retried.
      await sink.mark({ [key]: position }).catch(() => labeled.append(lines.slice(-1), signal));
    };
    return { ...sink, append };
  }

  /** Passes on all lines, with the rule's fields. */
  labeling(sink: LineSink): LineSink {
    const append: LineSink['append'] = (lines, signal) => {
      const fields = this.#rule()?.fields;
      if (fields === undefined) return sink.append(lines, signal);
      const label = (line: SourceLine): SourceLine =>
        // Several times faster than a spread with further keys.
        Object.assign({}, line, { fields: line.fields ? { ...line.fields, ...fields } : fields });
      return sink.append(lines.map(label), signal);
    };
    return { ...sink, append };
  }

  #requestOf({ text }: SourceLine): LoggedRequest | undefined {
    const { parser = 'plain', traffic, isCalls } = this.#source;
    if (traffic && isCalls) return callOfLine(text, traffic, Date.now());
    return traffic && requestOfLine(parser, text, traffic, Date.now());
  }
}
