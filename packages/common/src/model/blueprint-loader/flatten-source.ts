import { didYouMean } from '../../base/config/nearest.js';
import type { Problem, SourcePosition } from '../../base/errors/shoal-error.js';
import { blueprintFile, templatesFolder } from './blueprint-files.js';
import { type SourceTree, subtree } from './source-tree.js';

/** A line of a built file. `at.column` is its shift: add the built file's column to get the source's. */
export interface Line {
  readonly text: string;
  readonly at: SourcePosition;
}

/** A built-in blueprint in the format that Shoal reads. */
export interface FlatSource {
  /** By their path in the blueprint. */
  readonly files: Map<string, readonly Line[]>;
  /** The paths in the tree that went into it. */
  readonly used: Set<string>;
  readonly problems: Problem[];
}

interface Flattening extends FlatSource {
  readonly tree: SourceTree;
  readonly name: string;
}

/** Flattens the source in the tree's folder `name`. blueprints/README.md describes the format. */
export function flattenSource(tree: SourceTree, name: string): FlatSource {
  const flat: Flattening = { tree, name, files: new Map(), used: new Set(), problems: [] };
  for (const path of subtree(tree, name).keys()) {
    const isTemplate = path.startsWith(`${templatesFolder}/`) && !path.endsWith('.py');
    if (path !== blueprintFile && !isTemplate) continue;
    const lines = read(flat, `${name}/${path}`);
    flat.files.set(path, /\.(yaml|liquid)$/.test(path) ? expand(flat, lines, []) : lines);
  }
  return flat;
}

function read({ tree, used }: Flattening, file: string): Line[] {
  used.add(file);
  const texts = tree.get(file)?.match(/[^\n]*\n|[^\n]+/g) ?? [];
  return texts.map((text, index) => ({ text, at: { file, line: index + 1, column: 0 } }));
}

/** Replaces the directives. `open`: the fragments that these lines are inside of. */
function expand(flat: Flattening, lines: readonly Line[], open: readonly string[]): Line[] {
  return lines.flatMap((line) => {
    const [, indent = '', directive, rest = ''] = /^( *)#([a-z]+) *(.*)/.exec(line.text) ?? [];
    if (directive === undefined) return line;
    if (directive === 'note') return [];
    let made: Line[];
    if (directive === 'include') made = include(flat, line, rest, open);
    else if (directive === 'program' || directive === 'helper')
      made = rest.split(/ +/).flatMap((word) => copyStep(flat, line, word, directive === 'program'));
    else
      made = refuse(flat, line, `expected #include, #program, #helper, #note or "# ", found #${directive}`);
    return made.map(({ text, at }) => ({
      text: text === '\n' ? text : indent + text,
      at: { ...at, column: at.column - indent.length },
    }));
  });
}

function include(flat: Flattening, line: Line, words: string, open: readonly string[]): Line[] {
  const [, path, rest = ''] = /^((?:shared|fragments)\/\S+)((?: \w+="[^"]*")*)$/.exec(words) ?? [];
  if (path === undefined)
    return refuse(flat, line, `expected shared/FILE or fragments/FILE, then NAME="TEXT"; found "${words}"`);
  const file = path.startsWith('shared/') ? path : `${flat.name}/${path}`;
  const whole = flat.tree.get(file);
  if (whole === undefined)
    return refuse(flat, line, `fragment ${file} doesn't exist${didYouMean(file, [...flat.tree.keys()])}`);
  if (open.includes(file)) return refuse(flat, line, `fragment ${file} includes itself`);
  if (!whole.endsWith('\n')) refuse(flat, line, `fragment ${file} must end with a line break`);
  const given = new Map(
    [...rest.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, text]) => [`<<${name}>>`, text]),
  );
  const wanted = new Set(whole.match(/<<\w+>>/g));
  for (const mark of wanted) if (!given.has(mark)) refuse(flat, line, `${file} needs a text for ${mark}`);
  for (const mark of given.keys()) if (!wanted.has(mark)) refuse(flat, line, `${file} has no ${mark}`);
  const fill = (text: string) => text.replace(/<<\w+>>/g, (mark) => given.get(mark) ?? mark);
  const lines = read(flat, file).map(({ text, at }) => ({ text: fill(text), at }));
  return expand(flat, lines, [...open, file]);
}

/** Adds a file of the program as a template that renders to its own text, and returns the step for it. */
function copyStep(flat: Flattening, line: Line, word: string, restarts: boolean): Line[] {
  const name = word.includes('.') ? word : `${word}.py`;
  const [file, template] = [`${flat.name}/program/${name}`, `${templatesFolder}/${name}`];
  if (!flat.tree.has(file))
    return refuse(flat, line, `${file} doesn't exist${didYouMean(file, [...flat.tree.keys()])}`);
  if (flat.tree.has(`${flat.name}/${template}`)) refuse(flat, line, `${name} is also in ${templatesFolder}/`);
  // Not {% raw %}: a program may contain its end tag, and one without Liquid's marks stays as it is.
  const protect = ({ text, at }: Line) => ({ text: text.replace(/\{(?=[{%])/g, '{{ "{" }}'), at });
  flat.files.set(template, read(flat, file).map(protect));
  const id = word.replace(/[._]/g, '-');
  const text = `- { id: ${id}, type: file, path: "{{ program }}/${name}", template: ${name}${restarts ? ', notify: restart' : ''} }\n`;
  return [{ text, at: line.at }];
}

function refuse({ problems }: Flattening, { at }: Line, message: string): Line[] {
  problems.push({ message, position: { ...at, column: 1 } });
  return [];
}
