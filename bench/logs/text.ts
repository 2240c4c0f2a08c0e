import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

/** Occurs in a few lines of each text. */
export const rareWord = 'quokka';
/** Each node writes this many lines in a second. */
const linesPerSecond = 500;
const rareLines = 3;

const agents = [
  'Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36',
  'Mozilla/5.0 (iPhone; CPU iPhone OS 18_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.6 Mobile/15E148 Safari/604.1',
  'Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/139.0.0.0 Mobile Safari/537.36',
  'Mozilla/5.0 (Macintosh; Intel Mac OS X 10.15; rv:143.0) Gecko/20100101 Firefox/143.0',
  'okhttp/4.12.0',
  'curl/7.88.1',
];
const paths = [
  '/',
  '/api/products/#',
  '/api/cart',
  '/static/app.js',
  '/api/orders/#',
  '/search?page=#',
  '/login',
  '/images/#.webp',
];

/** The time of a node's line, in whole seconds as nginx has it. Both are ms since the epoch. */
export function timeOfLine(startAt: number, index: number): number {
  return startAt + Math.floor(index / linesPerSecond) * 1000;
}

/** A start at which a text of this size ends before now. */
export function startOfText(bytes: number): number {
  return Math.floor(Date.now() / 1000 - bytes / 300 / linesPerSecond) * 1000;
}

/** Writes an access log in the format of the `nginx` blueprint, with a random ID in each line. Returns the number of lines. */
export async function writeText(path: string, bytes: number, startAt: number, seed: number): Promise<number> {
  const request = requests(seed);
  let lines = 0;
  function* pieces(): Generator<string> {
    for (let written = 0, rare = 0; written < bytes;) {
      const time = `${new Date(timeOfLine(startAt, lines)).toISOString().slice(0, 19)}+00:00`;
      const isRare = written >= (bytes * rare) / rareLines;
      const piece = Array.from({ length: linesPerSecond }, (_, index) =>
        request(time, isRare && index === 7),
      ).join('');
      if (isRare) rare += 1;
      lines += linesPerSecond;
      written += piece.length;
      yield piece;
    }
  }
  await pipeline(pieces, createWriteStream(path));
  return lines;
}

/** Some paths, clients and browsers are much more frequent than others. */
function requests(seed: number): (time: string, isRare: boolean) => string {
  let state = seed;
  const next = (): number => {
    state = (state + 0x9e3779b9) | 0;
    const mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    const again = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return (again ^ (again >>> 15)) >>> 0;
  };
  const skewed = (count: number): number => Math.floor((next() / 2 ** 32) ** 3 * count);
  const digits = Array.from({ length: 65_536 }, (_, value) => value.toString(16).padStart(4, '0'));
  const hex = (value: number): string => `${digits[value >>> 16]}${digits[value & 0xffff]}`;
  const clients = Array.from(
    { length: 5000 },
    () => `198.${18 + (next() % 2)}.${next() % 256}.${next() % 256}`,
  );
  return (time, isRare) => {
    const [route, item, client, chance] = [
      skewed(paths.length),
      skewed(20_000),
      skewed(clients.length),
      next() % 1000,
    ];
    const template = paths[route] ?? '';
    const path = isRare ? `/search?q=${rareWord}` : template.replace('#', String(item));
    const status = chance < 3 ? 502 : chance < 25 ? 404 : chance < 100 ? 304 : 200;
    const bytes =
      status === 200
        ? 612 + route * 977 + (template.includes('#') ? (item * 31) % 4000 : 0)
        : status === 304
          ? 0
          : 153;
    const isApi = template.startsWith('/api');
    const duration = isApi ? `0.${String(1 + skewed(400)).padStart(3, '0')}` : '0.000';
    return (
      `{"time":"${time}","method":"${isApi && chance % 5 === 0 ? 'POST' : 'GET'}","path":"${path}","status":"${status}",` +
      `"bytes":"${bytes}","duration":"${duration}","client":"${clients[client]}","host":"shop.example.com",` +
      `"protocol":"HTTP/2.0","userAgent":"${agents[client % agents.length]}","referer":"${route === 0 ? '' : 'https://shop.example.com/'}",` +
      `"upstream":"${isApi ? `10.0.0.${11 + (chance % 3)}:8080` : ''}","upstreamDuration":"${isApi ? duration : ''}",` +
      `"requestId":"${hex(next())}${hex(next())}${hex(next())}${hex(next())}"}\n`
    );
  };
}
