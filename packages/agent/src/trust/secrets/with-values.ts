import {
  enclosingJoin,
  encodeSecret,
  type ManifestService,
  type ParamValue,
  ShoalError,
  withJoined,
} from '@shoal/common';

/** A text for a place in the parameters. `what`: its source, for errors. */
export interface Substitution {
  readonly path: readonly (string | number)[];
  readonly text: string;
  readonly what: string;
}

/** A copy of the service with the values of its secrets, and its texts joined. Addresses must be in it already. */
export function withValues(
  service: ManifestService,
  look: (name: string, version: string) => string,
): ManifestService {
  const { secrets = [], joins = [] } = service;
  const values = secrets.map(({ path, name, version }) => ({
    path,
    text: encodeSecret(look(name, version), enclosingJoin(joins, path)),
    what: `secret "${name}"`,
  }));
  return { ...service, params: withJoined(withTexts(service, values).params, joins) };
}

/** A copy of the service with texts instead of references. */
export function withTexts(service: ManifestService, texts: readonly Substitution[]): ManifestService {
  if (texts.length === 0) return service;
  const params = texts.reduce<ParamValue>(
    (value, inserted) => replaced(value, inserted, inserted.path),
    service.params,
  );
  return { ...service, params: params as ManifestService['params'] };
}

function replaced(
  value: ParamValue | undefined,
  inserted: Substitution,
  path: Substitution['path'],
): ParamValue {
  const [step, ...rest] = path;
  if (step === undefined) return inserted.text;
  if (Array.isArray(value) && typeof step === 'number' && step < value.length) {
    return value.with(step, replaced(value[step], inserted, rest)) as ParamValue;
  }
  if (typeof value === 'object' && value !== null && Object.hasOwn(value, step)) {
    const members = value as Readonly<Record<string, ParamValue>>;
    return { ...members, [step]: replaced(members[step], inserted, rest) };
  }
  throw new ShoalError(
    'secret-parameter-missing',
    `the manifest assigns ${inserted.what} to a parameter that doesn't exist`,
  );
}
