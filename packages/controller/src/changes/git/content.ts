import { type RenderedSpec, type Spec, sha256, withoutChosenVersion } from '@shoal/common';

/** Hashes of what a commit asks for. */
export interface Content {
  /** Of everything. */
  readonly hash: string;
  /** Of everything except the services. */
  readonly rest: string;
  readonly services: Readonly<Record<string, string>>;
}

/** Not `canonicalJson`, which throws for `.inf`. Only the later check of the spec can say where that is. */
function hashOf(value: unknown): string {
  const sorted = (_key: string, member: unknown): unknown =>
    typeof member !== 'object' || member === null || Array.isArray(member)
      ? member
      : Object.fromEntries(Object.entries(member).sort(([a], [b]) => (a < b ? -1 : 1)));
  return sha256(JSON.stringify(value, sorted)).slice(0, 32);
}

/** A hash for each service. One that differs from `wanted` only by the upload that it keeps gets the hash from there. */
export function serviceHashes({ services }: Spec, wanted: Content['services'] = {}): Content['services'] {
  const hashes = Object.entries(services).map(([name, stored]) => {
    const service = withoutChosenVersion(stored);
    const { upload, ...params } = service.params ?? {};
    const without = upload
      ? hashOf({ ...service, params: Object.keys(params).length > 0 ? params : undefined })
      : '';
    return [name, without === wanted[name] ? without : hashOf(service)];
  });
  return Object.fromEntries(hashes);
}

/** `spec`: the rendered text, parsed. Names of files and the order of keys make no difference. */
export function contentOf(spec: Spec, rendered: Pick<RenderedSpec, 'blueprints' | 'secretFiles'>): Content {
  const services = serviceHashes(spec);
  const attached = [
    rendered.blueprints.map(({ files }) => files),
    rendered.secretFiles.map(({ text }) => text),
  ];
  const rest = hashOf([{ ...spec, services: {} }, attached]);
  return { hash: hashOf([rest, services]), rest, services };
}
