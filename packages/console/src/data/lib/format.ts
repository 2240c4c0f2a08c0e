import { capitalized } from '@shoal/common/words';

const units = ['B', 'kB', 'MB', 'GB', 'TB'];

/** Bytes in powers of 1000: `812 B`, `1.4 GB`. */
export function formatBytes(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (Math.abs(value) >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  return `${value >= 100 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

/** A number with a useful precision: `0.42`, `73.1`, `80`, `1,284`. */
export function formatNumber(value: number): string {
  if (Math.abs(value) >= 100 || Number.isInteger(value)) return Math.round(value).toLocaleString('en-US');
  if (Math.abs(value) >= 10) return value.toFixed(1);
  return String(Math.round(value * 100) / 100);
}

/** A share of 1 in percent: `0%`, `<0.1%`, `4.2%`, `37%`. */
export function formatPercent(share: number): string {
  const percent = share * 100;
  if (percent > 0 && percent < 0.05) return '<0.1%';
  return `${percent >= 10 || percent === 0 ? Math.round(percent) : percent.toFixed(1)}%`;
}

/** A number of requests per second: `312/s`. */
export function formatRate(perSecond: number): string {
  return `${formatNumber(perSecond)}/s`;
}

/** A latency in seconds: `12.4 ms`, `1.8 s`. */
export function formatLatency(seconds: number): string {
  return seconds >= 1 ? `${formatNumber(seconds)} s` : `${formatNumber(seconds * 1000)} ms`;
}

/** The first eight digits: enough to distinguish hashes. */
export function shortHash(hash: string): string {
  return hash.slice(0, 8);
}

/** Capitalizes a text and adds a full stop if needed. */
export function sentence(text: string): string {
  return withFullStop(capitalized(text));
}

/** Adds a full stop if needed. A text that begins with a name keeps it as it is. */
export function withFullStop(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

/** `1 node`, `3 nodes`. */
export function count(number: number, word: string): string {
  return `${number} ${word}${number === 1 ? '' : 's'}`;
}

/** A value in a spec, on one line. */
export function formatValue(value: unknown): string {
  if (value === undefined) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
