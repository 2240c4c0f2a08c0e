/*
 * Parsing YAML is the largest cost of a change, and a spec's text is mostly that of the revision before it. So the text is
 * cut between its services, and each piece is parsed once, as a document of its own. That gives the same result if each
 * piece is valid alone: a cut within quotes or brackets, or between an anchor and its alias, leaves an invalid one.
 * Such a text is parsed as a whole, and so is one with a mistake, so that all messages come from there.
 */

import { isDeepStrictEqual } from 'node:util';
import { isMapping } from '../../base/config/is-mapping.js';
import { type EditedYaml, setInYamlAsync } from '../../base/config/set-in-yaml.js';
import { type ValueEdit, withEdits } from '../../base/config/value-edits.js';
import {
  maxYamlBytes,
  parseYaml,
  parseYamlAsync,
  type YamlDocument,
} from '../../base/config/yaml-document.js';
import { groupBy } from '../../base/maps.js';
import { memoizeByIdentity } from '../../base/memoize.js';

type Mapping = Readonly<Record<string, unknown>>;

/** Some lines of a spec. */
interface Piece {
  /** A service's lines follow `header`, so that they have the same path as in the spec. */
  readonly source: string;
  readonly value: Mapping;
}

interface Pieces {
  /** All before the first service. */
  readonly head: Piece;
  readonly services: ReadonlyMap<string, Piece>;
  /** All after the last service. */
  readonly tail: Piece;
  /** That of the whole text. */
  readonly value: Mapping;
}

const header = 'services:\n';

/** How many characters of pieces are remembered; beyond that, all are dropped and parsed again. */
const keptCharacters = 2_000_000;
/** By their sources. Undefined: it is no valid mapping, or has something to warn about. */
const parsed = { pieces: new Map<string, Piece | undefined>(), characters: 0 };

/** The steps of one change read the same few texts: the spec before it, as it was sent, and with its uploads. */
const keptTexts = 4;
/** By their texts. The one that was asked for last is the last. */
const recent = new Map<string, Pieces | undefined>();

/** `parseYamlAsync` for a spec. Documents share the values of equal texts and services, so these must not be changed. */
export async function parseSpecYaml(text: string, file: string): Promise<YamlDocument> {
  const pieces = await piecesOf(text);
  if (pieces === undefined) return parseYamlAsync(text, file);
  const { head, services, tail, value } = pieces;
  const documentOf = memoizeByIdentity(({ source }: Piece) => parseYaml(source, file));
  const positionOf: YamlDocument['positionOf'] = (path, part = 'value') => {
    const [key = '', name] = path;
    const [first = head] = services.values();
    const isService = key === 'services' && (name !== undefined || part === 'value');
    const outer = Object.hasOwn(tail.value, key) ? tail : head;
    const piece = isService ? (services.get(String(name)) ?? first) : outer;
    const position = documentOf(piece).positionOf(path, part);
    return { ...position, line: position.line + linesAbove(piece, pieces) };
  };
  return { file, text, value, positionOf, oddTexts: () => [], misreadJson: () => [] };
}

/** `setInYamlAsync` for a spec. If the edits stay within its services, only those are parsed. */
export async function setInSpecYaml(
  text: string,
  edits: readonly ValueEdit[],
): Promise<EditedYaml | undefined> {
  const pieces = await piecesOf(text);
  const isWithin = ({ path }: ValueEdit) =>
    path.length > 2 && path[0] === 'services' && pieces?.services.has(String(path[1]));
  if (pieces === undefined || !edits.every(isWithin)) return setInYamlAsync(text, edits);
  const value = withEdits(pieces.value, edits);
  const editsByService = groupBy(edits, ({ path }) => String(path[1]));
  let edited = pieces.head.source;
  for (const [name, { source }] of pieces.services) {
    const own = editsByService.get(name);
    const result = own === undefined ? source : (await setInYamlAsync(source, own))?.text;
    if (result === undefined) return undefined;
    edited += result.slice(header.length);
  }
  edited += pieces.tail.source;
  const found = (await piecesOf(edited))?.value;
  return isDeepStrictEqual(found, value) ? { text: edited, value: found } : setInYamlAsync(text, edits);
}

async function piecesOf(text: string): Promise<Pieces | undefined> {
  const pieces = recent.has(text) ? recent.get(text) : await findPieces(text);
  recent.delete(text);
  recent.set(text, pieces);
  for (const old of [...recent.keys()].slice(0, -keptTexts)) recent.delete(old);
  return pieces;
}

async function findPieces(text: string): Promise<Pieces | undefined> {
  const [before, ...rest] = cut(text);
  if (before === undefined) return undefined;
  const after = rest.pop();
  const head = await parsePiece(before);
  const tail = after ? await parsePiece(after) : { source: '', value: {} };
  if (head?.value['services'] !== null || tail === undefined) return undefined;
  if (Object.keys(tail.value).some((key) => Object.hasOwn(head.value, key))) return undefined;
  const services = new Map<string, Piece>();
  const definitions: [string, unknown][] = [];
  for (const lines of rest) {
    const piece = await parsePiece(header + lines);
    const found = piece?.value['services'];
    const [definition, another] = isMapping(found) ? Object.entries(found) : [];
    if (!piece || !definition || another || services.has(definition[0])) return undefined;
    services.set(definition[0], piece);
    definitions.push(definition);
  }
  return {
    head,
    services,
    tail,
    value: { ...head.value, services: Object.fromEntries(definitions), ...tail.value },
  };
}

/** The head, the lines of each service, and the tail. Empty unless `services` is a block of plain names. */
function cut(text: string): string[] {
  // Directives, such as %YAML, change the meaning of all pieces.
  if (/[\r\uFEFF\u2028\u2029]|^%/m.test(text) || Buffer.byteLength(text) > maxYamlBytes) return [];
  const start = /^services: *(?: #.*)?\n(?: *(?:#.*)?\n)*(?=( +)\w)/m.exec(text);
  if (start === null) return [];
  const head = text.slice(0, start.index + start[0].length);
  const rest = text.slice(head.length);
  const end = rest.search(/^[^\s#]/m);
  const [block, tail] = end < 0 ? [rest, ''] : [rest.slice(0, end), rest.slice(end)];
  return /^\W/.test(tail) ? [] : [head, ...block.split(new RegExp(`^(?=${start[1]}\\w)`, 'm')), tail];
}

async function parsePiece(given: string): Promise<Piece | undefined> {
  if (parsed.pieces.has(given)) return parsed.pieces.get(given);
  // A slice of a string would keep the whole spec in memory.
  const source = structuredClone(given);
  const document = await parseYamlAsync(source, '').catch(() => undefined);
  const isClean = document?.oddTexts().length === 0 && document.misreadJson().length === 0;
  const piece = isClean && isMapping(document.value) ? { source, value: document.value } : undefined;
  if (parsed.characters > keptCharacters) Object.assign(parsed, { pieces: new Map(), characters: 0 });
  parsed.pieces.set(source, piece);
  parsed.characters += source.length;
  return piece;
}

/** What to add to a line number in the piece's source, to get that in the spec. */
function linesAbove(piece: Piece, { head, services }: Pieces): number {
  if (piece === head) return 0;
  const linesOf = ({ source }: Piece): number => source.split('\n').length - 1;
  let lines = linesOf(head);
  for (const service of services.values()) {
    if (service === piece) return lines - 1;
    lines += linesOf(service) - 1;
  }
  return lines;
}
