import { parse } from 'yaml';
import { code, table } from './markdown.mjs';
import { read } from './sources.mjs';

const file = 'scripts/generate/reference/metrics.yaml';

function row([names, meaning]) {
  return [names.split(', ').map(code).join(', '), meaning];
}

export const title = 'Metrics';
export const source = code(file);
export const blocks = parse(read(file)).flatMap(({ heading, text, metrics, notes }) =>
  [heading, text, metrics && table(['metric', 'meaning'], Object.entries(metrics).map(row)), notes].flatMap(
    (block) => block?.trim() ?? [],
  ),
);
