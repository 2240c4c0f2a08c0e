import { isDeepStrictEqual } from 'node:util';
import { deflateSync } from 'node:zlib';
import { type Redactor, redactTexts } from '@shoal/common';
import { maxLineBytes } from '../../host/line-splitter.js';
import { hideUrlTokens } from '../../host/url-tokens.js';
import type { SpoolInput } from '../spool/spool.js';
import type { SourceLine } from '../tail/line-sink.js';
import { shownFields, shownLine } from './shown-line.js';
import { type LineOrigin, type SpooledBlock, type SpooledLog, sentTime } from './spooled-lines.js';

/** Less text isn't worth compressing, characters. */
const smallestBlock = 8 * 1024;
/** Enough for all lines of one read, characters. As UTF-8, that stays below the limit of 1 MiB. */
const largestBlock = 320 * 1024;
const mostBlockLines = 4000;
/** Lower levels are no faster on access logs. The next one takes twice as long. */
const level = 3;

/** Consecutive lines that can share a block. */
interface Run {
  readonly lines: SourceLine[];
  characters: number;
}

/**
 * The spool's records for lines of a source, without secrets and the tokens in URLs. Long runs of lines become compressed
 * blocks. `readAt`: the time of lines that have none, milliseconds since the epoch.
 */
export function encodeLines(
  lines: readonly SourceLine[],
  source: LineOrigin,
  redactor: Redactor,
  readAt: number,
): SpoolInput<SpooledLog>[] {
  const text = joinLines(lines);
  const shown = isOrdinary(lines, text, redactor)
    ? withoutTokens(lines)
    : lines.map((line) => redactLine(line, redactor));
  return splitIntoRuns(shown).flatMap(({ lines: run, characters }): SpoolInput<SpooledLog>[] => {
    const last = run.at(-1) as SourceLine;
    const origin = { ...source, ...(last.fields && { f: redactTexts(last.fields, redactor) }) };
    if (characters < smallestBlock || run.length === 1)
      return run.map((line) => ({
        payload: { t: line.at ?? readAt, ...origin, l: line.text },
        ...placeOf(line),
      }));
    const content = compress(shown === lines && run.length === lines.length ? text : joinLines(run));
    const payload = { ...origin, ...content, ...timesOf(run, origin, readAt) };
    return [{ payload, count: run.length, ...placeOf(last) }];
  });
}

function joinLines(lines: readonly SourceLine[]): string {
  return [...lines.map(({ text }) => text), ''].join('\n');
}

/** Whether no line has a secret, is damaged or is long. One search of the whole text costs much less than one for each line. */
function isOrdinary(lines: readonly SourceLine[], text: string, redactor: Redactor): boolean {
  if (lines.some((line) => line.isCut || line.text.length * 3 > maxLineBytes)) return false;
  return shownFields({ text }) === undefined && !redactor.finds(text);
}

/** The same array if there are none. Masks make a line less than three times as long, so it still fits. */
function withoutTokens(lines: readonly SourceLine[]): readonly SourceLine[] {
  const shown = lines.map((line) => {
    const hidden = hideUrlTokens(line.text);
    return hidden === line.text ? line : { ...line, text: hidden };
  });
  return shown.every((line, index) => line === lines[index]) ? lines : shown;
}

function redactLine(line: SourceLine, redactor: Redactor): SourceLine {
  const fields = shownFields(line);
  return { ...line, text: shownLine(line, redactor), ...(fields && { fields }) };
}

function splitIntoRuns(lines: readonly SourceLine[]): Run[] {
  const runs: Run[] = [];
  let open: Run | undefined;
  for (const line of lines) {
    const isMultiline = line.text.includes('\n');
    if (open === undefined || isMultiline || !fitsRun(open, line)) {
      open = { lines: [], characters: 0 };
      runs.push(open);
    }
    open.lines.push(line);
    open.characters += line.text.length + 1;
    if (isMultiline) open = undefined;
  }
  return runs;
}

function fitsRun({ lines, characters }: Run, { text, key, fields }: SourceLine): boolean {
  const first = lines[0] as SourceLine;
  if (lines.length >= mostBlockLines || characters + text.length >= largestBlock) return false;
  return key === first.key && (fields === first.fields || isDeepStrictEqual(fields, first.fields));
}

function placeOf({ key, position }: SourceLine): Pick<SpoolInput<never>, 'key' | 'position'> {
  return key === undefined || position === undefined ? {} : { key, position };
}

function compress(text: string): Pick<SpooledBlock, 'text' | 'textBytes'> {
  const bytes = Buffer.from(text);
  return { text: deflateSync(bytes, { level }).toString('base64'), textBytes: bytes.length };
}

function timesOf(
  lines: readonly SourceLine[],
  { x: parser }: LineOrigin,
  readAt: number,
): Pick<SpooledBlock, 'timesMs' | 'lineCounts'> {
  const timesMs: number[] = [];
  const lineCounts: number[] = [];
  for (const { text, at = readAt } of lines) {
    const time = sentTime(parser, text, at);
    if (time === timesMs.at(-1)) lineCounts.push((lineCounts.pop() as number) + 1);
    else {
      timesMs.push(time);
      lineCounts.push(1);
    }
  }
  return { timesMs, lineCounts };
}
