import { isIPv4, isIPv6 } from 'node:net';
import { messageOf, plainText, readNetwork } from '@shoal/common';
import { listed } from '@shoal/common/words';
import { parse } from 'csv-parse/sync';
import { type Entry, listError } from './entry.js';

/** The headings of each column, in lowercase and without spaces and punctuation. */
const headings = {
  name: ['name', 'node', 'nodename'],
  host: ['host', 'hostname', 'server', 'servername'],
  address: ['address', 'ip', 'ipaddress', 'ssh', 'sshhost'],
  ipv4: ['ipv4', 'ipv4address', 'primaryip', 'primaryipv4'],
  user: ['user', 'username', 'login', 'sshuser'],
  port: ['port', 'sshport'],
  site: ['site'],
  fingerprint: ['fingerprint', 'hostkey'],
};

type Column = keyof typeof headings;

/** The line with a table's headings. */
export interface Header {
  readonly line: number;
  readonly delimiter: string;
  readonly cells: readonly string[];
}

function columnOf(cell: string): Column | undefined {
  const word = cell.toLowerCase().replace(/[\s_-]/g, '');
  return (Object.keys(headings) as Column[]).find((column) => headings[column].includes(word));
}

/** Whether the first line is a comment or has variables, and no row of a table follows it. */
function isInventoryLine([first = '', ...below]: readonly string[], delimiter: string): boolean {
  const marks = /^\s*;\s*\w+\W+\w|(^|\s)#|=|:(\s|$)/;
  const row = below.find((line) => !/^\s*(#|$)/.test(line)) ?? '';
  const [cell = '', ...more] = row.split(delimiter);
  return marks.test(first) && (more.length === 0 || marks.test(cell) || /^\s*;\s/.test(row));
}

/** The line with the most known headings among the first 20, so that titles above it are skipped. */
export function findHeader(text: string): Header | undefined {
  const lines = text.split('\n', 100);
  const candidates = lines.slice(0, 20).flatMap((content, index) =>
    [',', ';', '\t', '|'].map((delimiter) => {
      const [cells = []] = parse(content.slice(0, 4096), {
        delimiter,
        trim: true,
        relax_quotes: true,
        skip_records_with_error: true,
      });
      return { line: index + 1, delimiter, cells, known: cells.flatMap((cell) => columnOf(cell) ?? []) };
    }),
  );
  return (
    candidates
      .filter(({ known }) => known.some((column) => ['name', 'host', 'address', 'ipv4'].includes(column)))
      .filter(({ line, delimiter }) => !isInventoryLine(lines.slice(line - 1), delimiter))
      // Further down, a single word such as "server" is a host's name.
      .filter(({ line, cells }) => cells.length > 1 || line === 1)
      .sort((a, b) => b.known.length - a.known.length)[0]
  );
}

/** The rows below the header. */
export function csvEntries(
  text: string,
  header: Header,
  source: string,
  warn: (text: string) => void,
): Entry[] {
  const columns = header.cells.map(columnOf);
  const twice = columns.find((column, index) => column !== undefined && columns.indexOf(column) < index);
  if (twice !== undefined)
    throw listError(
      `${source}:${header.line}`,
      `two columns give the ${twice}`,
      'Rename or delete one of them.',
    );
  const ignored = header.cells.filter((cell) => cell !== '' && columnOf(cell) === undefined);
  if (ignored.length > 0) warn(`${source}: ignored columns: ${plainText(listed(ignored, 10))}`);
  return rowsOf(text, header, source).map(({ line, cells }) => {
    if (cells.slice(columns.length).some((cell) => cell !== ''))
      throw listError(
        `${source}:${line}`,
        `expected ${columns.length} cells, found ${cells.length}`,
        'Put cells that contain the separator in double quotes.',
      );
    const cell = (column: Column): string => cells[columns.indexOf(column)]?.trim() ?? '';
    const address = withoutPrefix(cell('address') || cell('ipv4'));
    return {
      line,
      name: cell('name').toLowerCase() || (address && cell('host').toLowerCase()),
      ssh: address || cell('host'),
      user: cell('user'),
      // Spreadsheets may format whole numbers with decimals.
      port: cell('port').replace(/[.,]00?$/, ''),
      site: cell('site'),
      fingerprint: cell('fingerprint'),
    };
  });
}

/** Address managers write `192.0.2.11/24`. The address of an IPv4 network keeps its prefix, and is refused later. */
function withoutPrefix(text: string): string {
  const [, address = ''] = /^(.+)\/\d{1,3}$/.exec(text) ?? [];
  if (!isIPv4(address)) return isIPv6(address) ? address : text;
  const network = readNetwork(text);
  return network === undefined || (network.prefix < 31 && network.text === text) ? text : address;
}

function rowsOf(
  text: string,
  { line, delimiter }: Header,
  source: string,
): { line: number; cells: string[] }[] {
  const rows: { line: number; cells: string[] }[] = [];
  // A title needn't be valid CSV. Empty lines in its place keep the line numbers.
  const body = text.split('\n').fill('', 0, line).join('\n');
  try {
    parse(body, {
      delimiter,
      trim: true,
      comment: '#',
      comment_no_infix: true,
      relax_column_count: true,
      relax_quotes: true,
      skip_empty_lines: true,
      skip_records_with_empty_values: true,
      on_record: (cells, { lines }) => void rows.push({ line: lines, cells }),
    });
  } catch (error) {
    throw listError(source, plainText(messageOf(error)));
  }
  return rows;
}
