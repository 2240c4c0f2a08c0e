import { randomUUID } from 'node:crypto';
import type { Scalar } from 'yaml';
import { composeYaml } from '../../base/config/compose-yaml.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { loadYaml } from '../../base/lazy.js';
import { withPlainLineEnds } from '../../base/text/decode-text.js';
import { type Coroutine, runYielding } from '../../base/time/coroutine.js';
import type { Spec } from './spec.js';

/** The nodes that a spec refers to by name. */
export function namedNodes({ services, rollout }: Pick<Spec, 'services' | 'rollout'>): Set<string> {
  const lists = Object.values(services).flatMap(({ nodes, perNode = {}, rollout: own }) => [
    nodes,
    Object.keys(perNode),
    own?.canary?.nodes,
  ]);
  return new Set([...lists, rollout?.canary?.nodes].flatMap((list) => (Array.isArray(list) ? list : [])));
}

/** Everything in the values of a spec's parameters that could be a host name. */
export function wordsInParams({ services }: Spec): Set<string> {
  const words = (value: unknown): string[] => {
    if (typeof value === 'string') return value.toLowerCase().split(/[^a-z0-9.-]+/);
    return typeof value === 'object' && value !== null ? Object.values(value).flatMap(words) : [];
  };
  return new Set(
    words(Object.values(services).map(({ params, perSite, perNode }) => [params, perSite, perNode])),
  );
}

/**
 * Changes the references to nodes in a valid spec, also behind aliases and merge keys. Comments, layout and
 * parameters stay as they are.
 *
 * @param names new names by old ones
 * @throws ShoalError `failed_precondition` if an anchor shares a name with something that isn't a node
 */
export async function renameNodes(given: string, names: ReadonlyMap<string, string>): Promise<string> {
  if (names.size === 0) return given;
  const text = withPlainLineEnds(given.replace(/^\uFEFF/, ''));
  const references = await runYielding(referencesIn(text, names));
  if (references.length === 0) return given;
  const unquoted = new Set([...names.values()].filter((name) => loadYaml().parse(name) === name));
  let done = 0;
  const pieces = references.map(({ name, scalar }) => {
    const [start = 0, end = 0] = scalar.range ?? [];
    const before = text.slice(done, start);
    done = end;
    return before + writtenLike(text.slice(start, end), names.get(name) ?? name, unquoted);
  });
  return pieces.join('') + text.slice(done);
}

interface Reference {
  readonly name: string;
  readonly scalar: Scalar;
}

/**
 * Gives the candidates unique values, and looks where in the spec those arrive. Keys take turns by their depth,
 * because a changed key hides what is below it.
 */
function* referencesIn(text: string, names: ReadonlyMap<string, string>): Coroutine<Reference[]> {
  const { LineCounter, visit } = loadYaml();
  const document = yield* composeYaml(text, new LineCounter());
  const prefix = randomUUID();
  const candidates: (Reference & { readonly mark: string; readonly turn: number })[] = [];
  visit(document, {
    Scalar(key, scalar, path) {
      const [name, mark] = [String(scalar.value), `${prefix}-${candidates.length}`];
      if (names.has(name)) candidates.push({ name, scalar, mark, turn: key === 'key' ? path.length : 0 });
    },
  });
  const [asNodes, asOthers] = [new Set<string>(), new Set<string>()];
  for (const turn of new Set(candidates.map((one) => one.turn))) {
    yield;
    const marked = candidates.filter((one) => one.turn === turn);
    for (const { scalar, mark } of marked) scalar.value = mark;
    const spec: Spec = { services: {}, ...document.toJS({ maxAliasCount: -1 }) };
    for (const { scalar, name } of marked) scalar.value = name;
    for (const node of namedNodes(spec)) asNodes.add(node);
    for (const [mark] of JSON.stringify(withoutNodes(spec)).matchAll(new RegExp(`${prefix}-\\d+`, 'g')))
      asOthers.add(mark);
  }
  const found = candidates.filter(({ mark }) => asNodes.has(mark));
  const shared = found.find(({ mark }) => asOthers.has(mark));
  if (shared === undefined) return found;
  const message = `An anchor in the spec uses "${shared.name}" both as a node and as another value`;
  throw new ShoalError('node-rename-blocked', message, {
    hint: ({ apply }) => `Replace its aliases by their values, ${apply} the spec, and try again.`,
  });
}

function withoutNodes({ cluster, services, rollout }: Spec): unknown {
  const rest = Object.entries(services).map(([name, { nodes, perNode = {}, rollout: own, ...service }]) => [
    name,
    own?.order,
    service,
    Array.isArray(nodes) ? null : nodes,
    Object.values(perNode),
  ]);
  return [cluster, rollout?.order, rest];
}

/** Keeps the quotes of `source`, and adds them to names such as `007`. A block scalar includes its line end. */
function writtenLike(source: string, name: string, unquoted: ReadonlySet<string>): string {
  const quote = /^['"]/.exec(source)?.[0] ?? (unquoted.has(name) ? '' : '"');
  return `${quote}${name}${quote}${source.slice(source.trimEnd().length)}`;
}
