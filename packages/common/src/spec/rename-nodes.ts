import { randomUUID } from 'node:crypto';
import type { Scalar } from 'yaml';
import { loadYaml } from '../config/lazy.js';
import { ShoalError } from '../errors/shoal-error.js';
import { withPlainLineEnds } from '../text/decode-text.js';
import type { Spec } from './spec.js';

/** The nodes that a spec refers to by name. */
export function namedNodes({ services, rollout }: Spec): Set<string> {
  const lists = Object.values(services).flatMap(({ nodes, perNode = {} }) => [nodes, Object.keys(perNode)]);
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
export function renameNodes(given: string, names: ReadonlyMap<string, string>): string {
  if (names.size === 0) return given;
  const text = withPlainLineEnds(given.replace(/^\uFEFF/, ''));
  const references = referencesIn(text, names);
  if (references.length === 0) return given;
  return references.reduceRight((edited, { name, scalar }) => {
    const [start = 0, end = 0] = scalar.range ?? [];
    return (
      edited.slice(0, start) +
      writtenLike(text.slice(start, end), names.get(name) ?? name) +
      edited.slice(end)
    );
  }, text);
}

interface Reference {
  readonly name: string;
  readonly scalar: Scalar;
}

/** Gives each candidate a unique value in turn, and looks where in the spec that value arrives. */
function referencesIn(text: string, names: ReadonlyMap<string, string>): Reference[] {
  const { parseDocument, visit } = loadYaml();
  const document = parseDocument(text, { merge: true });
  const mark = randomUUID();
  const found: Reference[] = [];
  visit(document, {
    Scalar(_, scalar) {
      const { value } = scalar;
      const name = String(value);
      if (!names.has(name)) return;
      scalar.value = mark;
      const spec: Spec = { services: {}, ...document.toJS({ maxAliasCount: -1 }) };
      scalar.value = value;
      if (!namedNodes(spec).has(mark)) return;
      if (JSON.stringify(withoutNodes(spec)).includes(mark)) {
        const message = `An anchor in the spec uses "${name}" both as a node and as another value`;
        throw new ShoalError('node-rename-blocked', message, {
          hint: 'Replace its aliases by their values, apply the spec, and try again.',
        });
      }
      found.push({ name, scalar });
    },
  });
  return found;
}

function withoutNodes({ cluster, services, rollout }: Spec): unknown {
  const rest = Object.entries(services).map(([name, { nodes, perNode = {}, ...service }]) => [
    name,
    service,
    Array.isArray(nodes) ? null : nodes,
    Object.values(perNode),
  ]);
  return [cluster, rollout?.order, rest];
}

/** Keeps the quotes of `source`, and adds them to names such as `007`. A block scalar includes its line end. */
function writtenLike(source: string, name: string): string {
  const quote = /^['"]/.exec(source)?.[0] ?? (loadYaml().parse(name) === name ? '' : '"');
  return `${quote}${name}${quote}${source.slice(source.trimEnd().length)}`;
}
