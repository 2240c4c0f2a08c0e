import type { Blueprint, JsonSchema, NodeSelector, OperationInput, ServiceSpec } from '@shoal/common';
import { freeName } from '@shoal/common/answers';
import { isMapping, secretCounterpart } from '@shoal/common/words';
import {
  type Create,
  firstMembers,
  type Input,
  type Member,
  partSchema,
  toInput,
  toValue,
  withMember,
} from './inputs.js';
import { type Choose, mergeInputs } from './merge-inputs.js';

type SpecEdit = OperationInput<'spec.edit'>['edits'][number];

/** What a form is about. */
export interface Subject {
  /** As the spec names it: `name` or `name@version`. */
  readonly reference: string;
  readonly blueprint: Pick<Blueprint, 'parameters' | 'peers'>;
  /** Undefined: the service is new. */
  readonly service: ServiceSpec | undefined;
  /** The form has only these parameters. Default: all, with name and nodes. */
  readonly only?: readonly string[] | undefined;
}

/** What the user has entered. It holds nothing else. `rebased` fits it to a newer revision. */
export interface FormValues {
  readonly name: string;
  readonly nodes?: NodeSelector;
  readonly count?: string;
  readonly params: readonly Member[];
}

/** The parameters as the schema of one mapping. Those that the service sets by a former name have that name. */
export function paramsSchema({ blueprint, service }: Subject): JsonSchema {
  const named = Object.entries(blueprint.parameters).map(([name, schema]) => {
    const { formerName = name } = schema;
    return [Object.hasOwn(service?.params ?? {}, formerName) ? formerName : name, schema] as const;
  });
  const required = named.filter(([, schema]) => schema.default === undefined).map(([name]) => name);
  return { type: 'object', properties: Object.fromEntries(named), required, additionalProperties: false };
}

/** The form at its start. */
export function initialValues(subject: Subject, name: string): FormValues {
  if (subject.service !== undefined) return { name, params: [] };
  return { name, nodes: subject.blueprint.peers ? [] : 'all', params: firstMembers(paramsSchema(subject)) };
}

/** The inputs of all parameters that are set, in the spec or in the form. */
export function paramsInput(subject: Subject, { params }: FormValues): Extract<Input, { kind: 'mapping' }> {
  const schema = paramsSchema(subject);
  const stored = Object.entries(subject.service?.params ?? {}).map(
    ([key, value]): Member => [key, toInput(partSchema(schema, key), value)],
  );
  return {
    kind: 'mapping',
    members: params.reduce<Member[]>((members, [key, input]) => withMember(members, key, input), stored),
  };
}

/** What was entered for the service `before`, merged with what others have changed in it since. */
export function rebased(
  subject: Subject,
  before: ServiceSpec | undefined,
  entered: FormValues,
  choose: Choose,
): FormValues {
  const { service } = subject;
  const schema = paramsSchema(subject);
  const params = entered.params.map(([key, mine]): Member => {
    const own = partSchema(schema, key);
    const [base, theirs] = [before, service].map((one) => toInput(own, one?.params?.[key]));
    return [key, mergeInputs(own, { base, mine, theirs }, choose, [key])];
  });
  const isOverruled = (key: 'nodes' | 'count', mine: unknown): boolean => {
    const [base, theirs, own] = [before?.[key], service?.[key], mine].map((one) => JSON.stringify(one));
    if (theirs === base || theirs === own) return false;
    return own === base || choose({ path: [key], mine, theirs: service?.[key] }) === 'theirs';
  };
  const { name, nodes, count } = entered;
  return {
    name,
    params,
    ...(nodes !== undefined && !isOverruled('nodes', nodes) && { nodes }),
    ...(count !== undefined && !isOverruled('count', count === '' ? undefined : Number(count)) && { count }),
  };
}

/** What a form changes. */
export interface ServiceChange {
  readonly edits: SpecEdit[];
  /** The secrets that the user has typed, by their new names. */
  readonly newSecrets: Readonly<Record<string, string>>;
}

/**
 * The edits that write the form into the spec, with the secrets and certificates that it creates. The names of typed
 * secrets end with `suffix`, which should be random: a user with a scope can't see which names are taken.
 */
export function serviceEdits(subject: Subject, entered: FormValues, suffix: string): ServiceChange {
  const { reference, service } = subject;
  const { name, nodes, count } = entered;
  const edit = (path: readonly string[], value: unknown): SpecEdit =>
    value === undefined
      ? { op: 'remove', path: ['services', name, ...path] }
      : { op: 'set', path: ['services', name, ...path], value };
  const creations: SpecEdit[] = [];
  const newSecrets: Record<string, string> = {};
  const create: Create = (kind, path, hosts, typed) => {
    if (typed !== undefined) {
      const start = createdName(name, path.slice(-1)).replaceAll('_', '-').slice(0, 52);
      const secret = freeName(`${start}-${suffix}`, (one) => Object.hasOwn(newSecrets, one));
      newSecrets[secret] = typed;
      return secret;
    }
    const created = createdName(name, path);
    creations.push(
      kind === 'secret'
        ? { op: 'append', path: ['create', 'secrets'], value: created }
        : { op: 'set', path: ['create', 'certificates', created], value: { hosts } },
    );
    return created;
  };
  const schema = paramsSchema(subject);
  const values = new Map(Object.entries(toValue(schema, paramsInput(subject, entered), create) as object));
  const changed = new Map(entered.params.map(([key]) => [key, values.get(key)]));
  for (const [key] of entered.params)
    for (const moved of movedSecrets(subject, values, key)) changed.set(...moved);
  const isDefault = (key: string) =>
    !Object.hasOwn(service?.params ?? {}, key) &&
    JSON.stringify(changed.get(key)) === JSON.stringify(partSchema(schema, key)['default']);
  const edits = [
    ...(service === undefined ? [edit([], { blueprint: reference })] : []),
    ...(nodes === undefined ? [] : [edit(['nodes'], nodes)]),
    ...(count === undefined ? [] : [edit(['count'], toValue({}, { kind: 'number', text: count }, create))]),
    ...[...changed].filter(([key]) => !isDefault(key)).map(([key, value]) => edit(['params', key], value)),
    ...creations,
  ];
  return { edits, newSecrets };
}

/** If another parameter takes the secrets among the entries of `key`, the new values of both. */
function movedSecrets(
  { blueprint }: Subject,
  values: ReadonlyMap<string, unknown>,
  key: string,
): [string, object][] {
  const [value, other] = [values.get(key), secretCounterpart(blueprint.parameters, key)];
  if (other === undefined || !isMapping(value)) return [];
  const entries = Object.entries(value);
  const secrets = entries.filter(([, one]) => isMapping(one) && 'secret' in one);
  if (secrets.length === 0) return [];
  return [
    [key, Object.fromEntries(entries.filter((entry) => !secrets.includes(entry)))],
    [other, { ...Object(values.get(other)), ...Object.fromEntries(secrets) }],
  ];
}

/** `lb-tls-certificate`. A name that is too long keeps its end, where those of one service differ. */
function createdName(service: string, path: readonly string[]): string {
  const words = path
    .join('-')
    .replace(/([a-z0-9])([A-Z])/g, '$1-$2')
    .replace(/[^\w.-]/g, '-');
  const start = service.slice(0, 40);
  return `${start}-${words.slice(start.length - 62)}`.toLowerCase();
}
