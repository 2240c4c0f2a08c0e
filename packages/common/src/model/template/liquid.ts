import type { Context, Emitter, Liquid, Template } from 'liquidjs';
import { isMapping } from '../../base/config/is-mapping.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { getOrAdd } from '../../base/maps.js';
import { runYielding } from '../../base/time/coroutine.js';
import { withinNetworksFilter } from './networks-filter.js';
import { runInSlices } from './run-in-slices.js';
import { servingFilter } from './serving-filter.js';
import { textsFilter } from './texts-filter.js';

/** Size limit of a template, in characters. */
export const maxTemplateLength: number = 1024 * 1024;
/** Size limit of rendered text, in characters. */
export const maxOutputLength: number = 4 * 1024 * 1024;
/** Time limit for rendering, in ms of CPU time. */
export const maxRenderMs: number = 5000;
/** Limit for characters and list entries that filters and ranges create while rendering. */
const maxAllocation = 4 * 1024 * 1024;

/** Tags that read other files, which templates can't do. */
const fileTags = ['include', 'render', 'layout', 'block'];

type Module = typeof import('liquidjs');

/** The engine and the module of the library. */
export interface LiquidEngine {
  readonly module: Module;
  readonly engine: Liquid;
}

let loading: Promise<LiquidEngine> | undefined;

/**
 * Loads the process's Liquid engine on first use: with strict variables and filters, limits, and no file
 * access.
 */
export function loadLiquid(): Promise<LiquidEngine> {
  loading ??= load();
  return loading;
}

async function load(): Promise<LiquidEngine> {
  const module = await import('liquidjs');
  const engine = new module.Liquid({
    strictVariables: true,
    strictFilters: true,
    // Printing an undefined variable is an error, but `if` and `default` can test it.
    lenientIf: true,
    ownPropertyOnly: true,
    parseLimit: maxTemplateLength,
    memoryLimit: maxAllocation,
    templates: {},
    timezoneOffset: 0,
    // Makes the output the same on all hosts. Reading the host's locale would also load all locales (6 MB of
    // memory).
    locale: 'en-US',
  });
  for (const tag of fileTags) delete engine.tags[tag];
  // Rendering must be deterministic.
  delete engine.filters['sample'];
  engine.registerFilter('serving', servingFilter);
  engine.registerFilter('did_you_mean', didYouMeanFilter);
  engine.registerFilter('texts', textsFilter);
  engine.registerFilter('within_networks', withinNetworksFilter);
  return { module, engine };
}

/** `name | did_you_mean: names` ends a message. For a mapping, the names are its keys. */
function didYouMeanFilter(name: unknown, names: unknown): string {
  if (isMapping(names)) return meantOrKnown(String(name), Object.keys(names));
  if (Array.isArray(names)) return meantOrKnown(String(name), names.map(String));
  throw new Error('did_you_mean: expected a list of names or a mapping: name | did_you_mean: services');
}

/** Parsed templates by name and text. The next garbage collection may drop them all. */
let parsed: WeakRef<Map<string, Template[]>> | undefined;

/**
 * Parses a template that is rendered. It takes longer than rendering, and the same ones are often rendered
 * again shortly afterwards.
 */
export function parseTemplate({ engine }: LiquidEngine, text: string, name: string): Template[] {
  let known = parsed?.deref();
  if (known === undefined) {
    known = new Map();
    parsed = new WeakRef(known);
  }
  const key = `${name}\n${text}`;
  return getOrAdd(known, key, () => engine.parse(text, name));
}

/** Renders parsed templates. Unlike the library's `render`, it stops as soon as the output is too long. */
export async function renderParsed(
  { module, engine }: LiquidEngine,
  templates: Template[],
  context: object,
  strictVariables = true,
): Promise<string> {
  const options = { sync: true, strictVariables };
  const scope: Context = new module.Context(context, engine.options, options, { liquid: engine });
  const output = new LimitedOutput();
  // The library's own limit uses elapsed time, which also depends on other processes.
  const work = engine.renderer.renderTemplates(templates, scope, output) as Generator;
  await runYielding(runInSlices(work, maxRenderMs, () => new Error('template render limit exceeded')));
  return output.buffer;
}

class LimitedOutput implements Emitter {
  buffer = '';

  write(value: unknown): void {
    const text = typeof value === 'string' ? value : stringify(value);
    if (this.buffer.length + text.length > maxOutputLength) throw new Error('output limit exceeded');
    this.buffer += text;
  }
}

/** Prints values like Liquid: nothing for nil, lists joined. Mappings have no useful text. */
function stringify(value: unknown): string {
  if (value === null || value === undefined) return '';
  if (Array.isArray(value)) return value.map(stringify).join('');
  if (typeof value === 'object')
    throw new Error('a mapping can\'t be printed: print one of its members, or use the filter "json"');
  return String(value);
}
