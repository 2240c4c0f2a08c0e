import type { JsonSchema, ServiceSpec } from '@shoal/common';
import { isMapping } from '@shoal/common/words';
import { isSecretName, looksSecret } from '../../data/drafts/secret-text.js';
import { type Input, partSchema, toValue } from './inputs.js';
import { type FormValues, paramsSchema, type Subject } from './service-edits.js';

/** The draft of a service's form. */
export interface ServiceDraft {
  readonly entered: FormValues;
  /** What the edited settings were before, for merging with a newer revision. */
  readonly before: ServiceSpec | undefined;
}

export function serviceDraft(service: ServiceSpec | undefined, entered: FormValues): ServiceDraft {
  if (service === undefined) return { entered, before: undefined };
  const { blueprint, nodes, count, params: all = {} } = service;
  const params = Object.entries(all).filter(([key]) => entered.params.some(([edited]) => edited === key));
  return { entered, before: { blueprint, nodes, count, params: Object.fromEntries(params) } as ServiceSpec };
}

/** Leaves out each parameter that may hold a secret, as a whole: with an emptied part, it could erase a stored value. */
export function withoutSecretParams(subject: Subject, { entered, before }: ServiceDraft): ServiceDraft {
  const schema = paramsSchema(subject);
  const params = entered.params.filter(([key, input]) => {
    const own = partSchema(schema, key);
    const values = [toValue(own, input, () => ''), before?.params?.[key]];
    return !hasTypedSecret(input) && !values.some((value) => holdsSecret(own, value, key));
  });
  return serviceDraft(before, { ...entered, params });
}

function hasTypedSecret(input: Input | undefined): boolean {
  if (input?.kind === 'list') return input.items.some(hasTypedSecret);
  if (input?.kind === 'mapping') return input.members.some(([, member]) => hasTypedSecret(member));
  return input?.kind === 'text' && input.isSecret === true;
}

/** `path`: the keys down to the value, with spaces between them. */
function holdsSecret(schema: JsonSchema, value: unknown, path: string): boolean {
  if (value === undefined || value === null || value === '' || typeof value === 'boolean') return false;
  if (typeof value !== 'object')
    return schema['secret'] === true || isSecretName(path) || looksSecret(`${path} ${value}`);
  const isReference = /^(secret|certificate|signingKey|address|host)(,via(,.*)?)?$/.test(
    Object.keys(value).join(),
  );
  if (isReference && schema['type'] !== 'object') return false;
  return Object.entries(value).some(([key, part]) =>
    holdsSecret(partSchema(schema, key), part, `${path} ${key}`),
  );
}

/** JSON has turned the inputs that aren't set into null. */
export function withoutNulls<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withoutNulls) as T;
  if (!isMapping(value)) return (value ?? undefined) as T;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withoutNulls(part)])) as T;
}
