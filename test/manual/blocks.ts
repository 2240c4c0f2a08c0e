import { spawnSync } from 'node:child_process';

/** A code block of a Markdown page. */
export interface Block {
  readonly language: string;
  /** Without the indentation of a list around it. */
  readonly code: string;
  /** The nearest heading above it. */
  readonly heading: string;
  /** The nearest heading of the first two levels. */
  readonly section: string;
}

/** A shell command on a page. */
export interface Command {
  readonly text: string;
  /** What the page shows below it. Undefined in a `sh` block. */
  readonly output: string | undefined;
}

/** Matches code blocks. Its groups are the indentation, the language and the code. */
export const fenced: RegExp = /^( *)```(\w*)\n([\s\S]*?)^ *```$/gm;

/** The code blocks of a Markdown text. */
export function blocksOf(text: string): Block[] {
  const parts = text.matchAll(new RegExp(`${fenced.source}|^(#+) (.+)$`, 'gm'));
  const blocks: Block[] = [];
  let [heading, section] = ['', ''];
  for (const [, indent, language = '', code = '', level = '', title] of parts) {
    if (title !== undefined) [heading, section] = [title, level.length > 2 ? section : title];
    else
      blocks.push({ language, code: code.replaceAll(new RegExp(`^${indent}`, 'gm'), ''), heading, section });
  }
  return blocks;
}

/** The file that a block is, from a first line such as `# cluster.yaml`. It may follow a `#!` line. */
export function fileOf({ code }: Block): string | undefined {
  return /^(?:#!.*\n)?(?:#|\/\/|<!--|--) ([\w~-]*[./][\w./@-]*\w|[A-Z]\w+file)(?: -->)?\n/.exec(code)?.[1];
}

/** Where a fragment goes, from a first line such as `# In cluster.yaml, under services.edge`. */
export function placeOf({ code }: Block): { file: string; path: string[] } | undefined {
  const [, file, path] = /^# In ([\w./-]+)(?:, under (\S+))?\n/.exec(code) ?? [];
  return file === undefined ? undefined : { file, path: path?.match(/[^.[\]]+/g) ?? [] };
}

/** The commands of a `sh` or `console` block. Other blocks, and scripts that are files, have none. */
export function commandsOf(block: Block): Command[] {
  const hasOutput = block.language === 'console';
  if (!hasOutput && (block.language !== 'sh' || fileOf(block) !== undefined)) return [];
  const lines = block.code.trimEnd().split('\n');
  const commands: Command[] = [];
  while (lines.length > 0) {
    let text = lines.shift() ?? '';
    if (hasOutput ? !text.startsWith('$ ') : /^\s*(#|$)/.test(text)) continue;
    if (hasOutput) text = text.slice(2);
    while (lines.length > 0 && continues(text)) text += `\n${lines.shift()}`;
    let output = '';
    while (hasOutput && lines[0]?.startsWith('$ ') === false) output += `${lines.shift()}\n`;
    commands.push({ text, output: hasOutput ? output : undefined });
  }
  return commands;
}

/** Whether a shell would ask for another line. `bash -n` only parses. */
function continues(text: string): boolean {
  if (text.endsWith('\\')) return true;
  if (!/['"(<|&{]|^(for|while|until|if) /.test(text)) return false;
  const { stderr } = spawnSync('/bin/bash', ['--norc', '-nc', text], { encoding: 'utf8', env: {} });
  return /end.of.file|EOF/.test(stderr);
}
