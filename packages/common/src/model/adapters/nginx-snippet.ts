/** A comment, a delimiter, white space, or a word. Quotes and `#` only count at the start of a word. */
const token = /#[^\n]*|[;{}]|\s+|(?:"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?)?(?:\\.|\$\{|[^\s;{])*/gs;
/** Directives of which a block inherits none if it has one itself, and `include`, which may have any. */
const inheritable = /^(\S*_header\S*|access_log|set_real_ip_from|limit_req|include)( |$)/;

/** The text of a snippet up to the end of a block, and what that block sets. */
interface BlockEnd {
  readonly text: string;
  /** The first word of each inheritable directive. */
  readonly names: readonly string[];
  /** The first two words of each. */
  readonly keys: readonly string[];
  /** It is the server block, and includes a file. */
  readonly isOpaque: boolean;
}

/** An operator's directives for a server block of nginx. */
export interface Snippet {
  /** Templates add what each block would no longer inherit. */
  readonly blocks: readonly BlockEnd[];
  readonly server: Omit<BlockEnd, 'text'>;
  /** The server block's directives about headers. `key`: their first two words. */
  readonly headers: readonly { readonly name: string; readonly key: string; readonly line: string }[];
}

/** Keys and names are in lower case, without quotes. nginx itself reports mistakes. */
export function parseSnippet(source: string): Snippet {
  const nameOf = (key: string): string => key.replace(/ .*/, '');
  const blocks: BlockEnd[] = [];
  const headers: Snippet['headers'][number][] = [];
  let server: Snippet['server'] = { names: [], keys: [], isOpaque: false };
  if (!/_header|access_log|set_real_ip_from|limit_req|include/.test(source))
    return { blocks: [{ ...server, text: source }], server, headers };
  const outer: string[][] = [];
  let [keys, statement, text] = [['limit_req zone=shoal_lease'], '', ''];
  for (const piece of [...(`${source}\n`.match(token) ?? []), '}']) {
    if (piece === ';') {
      const line = statement.trim();
      const key = line.replace(/["']/g, '').toLowerCase().split(/\s+/, 2).join(' ');
      if (inheritable.test(key)) keys.push(key);
      if (outer.length === 0 && key.includes('_header '))
        headers.push({ name: nameOf(key), key, line: `${line};` });
      statement = '';
    } else if (piece === '{') {
      outer.push(keys);
      [keys, statement] = [[], ''];
    } else if (piece === '}') {
      const names = keys.map(nameOf);
      const block = { names, keys, isOpaque: outer.length === 0 && names.includes('include') };
      blocks.push({ ...block, text });
      if (outer.length === 0) server = block;
      [keys, text] = [outer.pop() ?? [], ''];
    } else if (!piece.startsWith('#')) statement += piece;
    text += piece;
  }
  return { blocks, server, headers };
}
