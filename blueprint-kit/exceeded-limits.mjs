// Prints a report of the clients that exceeded a limit, from the end of a JSON access log.
// Arguments: the log's path; `off`, `dry-run`, `enforce`, or `no-rates` for a dry run that can't count rates.
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';

const tailBytes = 32 * 2 ** 20;
const shownRows = 100;
const notes = {
  off: 'Protection is off.',
  'no-rates': "The dry run counts only connections, because the license limits this node's request rate.",
};

function tail(path) {
  if (!existsSync(path)) return '';
  const file = openSync(path, 'r');
  const { size } = fstatSync(file);
  const buffer = Buffer.alloc(Math.min(size, tailBytes));
  const length = readSync(file, buffer, 0, buffer.length, size - buffer.length);
  closeSync(file);
  return buffer.toString('latin1', 0, length);
}

/** The requests that name a limit. The first and the last line may be incomplete. */
function* marked(text) {
  for (const line of text.split('\n')) {
    if (!/"exceeded":"[a-z]/.test(line)) continue;
    try {
      yield JSON.parse(line);
    } catch {}
  }
}

/** One row for each client and limit, the most requests first. */
function rowsOf(requests) {
  const rows = new Map();
  for (const { client, exceeded: limit, refused, status, time } of requests) {
    const key = `${client} ${limit}`;
    const row = rows.get(key) ?? { client, limit, requests: 0, refused: 0, first: time, last: time };
    row.requests += 1;
    if ((status === '429' && refused !== 'limit') || status === '431') row.refused += 1;
    row.last = time;
    rows.set(key, row);
  }
  return [...rows.values()].sort((a, b) => b.requests - a.requests);
}

const [path, state] = process.argv.slice(2);
const rows = rowsOf(marked(tail(path)));
const shown = rows.slice(0, shownRows);
if (rows.length > shownRows) shown.push({ note: `${rows.length - shownRows} more rows aren't shown.` });
if (state in notes) shown.push({ note: notes[state] });
console.log(JSON.stringify(shown));
