import { isDeepStrictEqual } from 'node:util';
import {
  type Blueprint,
  type CertificatePlace,
  certificatePlaces,
  coversHost,
  listed,
  parseSpec,
  resolveEachLayer,
  type ServiceSpec,
  ShoalError,
  setInYaml,
} from '@shoal/common';

/** A service in the text of a spec. */
export interface SpecService {
  readonly text: string;
  readonly name: string;
  readonly service: ServiceSpec;
  readonly blueprint: Pick<Blueprint, 'parameters'>;
}

const file = 'cluster.yaml';

/**
 * The service's places for certificates, with their paths in the spec.
 * @throws ShoalError `failed_precondition` if it has none
 */
export function placesOf({ name, service, blueprint }: SpecService): CertificatePlace[] {
  const places = resolveEachLayer(blueprint, service).flatMap(({ params, sourceOf }) =>
    certificatePlaces(blueprint, params)
      .filter(({ hosts }) => hosts.length > 0)
      .map((place) => ({ ...place, path: ['services', name, ...sourceOf(place.path)] })),
  );
  if (places.length > 0) return [...new Map(places.map((one) => [JSON.stringify(one.path), one])).values()];
  throw new ShoalError('certificate-no-place', `Service ${name} has no site with host names`, {
    hint: 'Apply a spec with one first. Or leave out --use-in, and write { certificate: NAME } into the spec.',
  });
}

/**
 * The spec with `{ certificate: NAME }` at each place of the service whose hosts the certificate covers.
 * @throws ShoalError `failed_precondition` if there is none, or if the text can't be changed only there
 */
export function placeCertificate(
  target: SpecService,
  { name, hosts }: { readonly name: string; readonly hosts: readonly string[] },
): string {
  const places = placesOf(target);
  const covered = places.filter((place) => place.hosts.every((host) => coversHost(hosts, host)));
  const stored = `Certificate ${name} is stored`;
  if (covered.length === 0) {
    const sites = places.map((place) => place.hosts.join(' and '));
    throw new ShoalError(
      'certificate-no-place',
      `${stored}, but it covers no site of service ${target.name}. It is for ${listed(hosts, 5)}`,
      { hint: `It must cover all hosts of a site: ${listed(sites, 5, '; ')}` },
    );
  }
  const paths = covered.filter((place) => place.name !== name).map(({ path }) => path);
  if (paths.length === 0) return target.text;
  // The copy shares nothing between aliases, so it shows what should change.
  const expected = JSON.parse(JSON.stringify(parseSpec(target.text, file))) as Record<string, unknown>;
  for (const path of paths) setIn(expected, path.map(String), { certificate: name });
  // Without quotes, a name such as `2027` wouldn't be text.
  const written = [name, `"${name}"`].map((form) =>
    paths.reduce((text, path) => setInYaml(text, path, `{ certificate: ${form} }`) ?? text, target.text),
  );
  const edited = written.find((text) => hasContent(text, expected));
  if (edited !== undefined) return edited;
  const where = listed(
    paths.map((path) => path.join('.')),
    3,
  );
  throw new ShoalError('certificate-no-place', `${stored}, but YAML anchors prevent changing only ${where}`, {
    hint: `Write { certificate: ${name} } there in your spec, and apply it.`,
  });
}

function hasContent(text: string, expected: unknown): boolean {
  try {
    return isDeepStrictEqual(JSON.parse(JSON.stringify(parseSpec(text, file))), expected);
  } catch {
    return false;
  }
}

function setIn(
  parent: Record<string, unknown>,
  [key = '', ...rest]: readonly string[],
  value: unknown,
): void {
  parent[key] = rest.length === 0 ? value : (parent[key] ?? {});
  if (rest.length > 0) setIn(parent[key] as Record<string, unknown>, rest, value);
}
