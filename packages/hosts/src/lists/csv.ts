import { messageOf, plainText } from '@shoal/common';
import { listed } from '@shoal/common/words';
import { parse } from 'csv-parse/sync';
import { type Entry, listError } from './entry.js';

/** The headings of each column, in lowercase and without spaces and punctuation. */
const headings = {
  name: ['name', 'node', 'nodename'],
  host: ['host', 'hostname', 'server', 'servername'],
  address: ['address', 'ip', 'ipaddress', 'ssh', 'sshhost'],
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

/** The line with the most known headings among the first 20, so that titles above it are skipped. */
export function findHeader(text: string): Header | undefined {
  const candidates = text.split('\n', 20).flatMap((content, index) =>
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
      .filter(({ known }) => known.some((column) => ['name', 'host', 'address'].includes(column)))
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
    return {
      line,
      name: cell('name').toLowerCase() || (cell('address') && cell('host').toLowerCase()),
      ssh: cell('address') || cell('host'),
      user: cell('user'),
      // Spreadsheets may format whole numbers with decimals.
      port: cell('port').replace(/[.,]00?$/, ''),
      site: cell('site'),
      fingerprint: cell('fingerprint'),
    };
  });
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
