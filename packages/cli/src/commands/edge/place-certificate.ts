import {
  type Blueprint,
  type CertificatePlace,
  certificatePlaces,
  coversHost,
  listed,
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
  throw new ShoalError('certificate-no-place', `Service ${name} has no virtual host with host names`, {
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
      `${stored}, but it covers no virtual host of service ${target.name}. It is for ${listed(hosts, 5)}`,
      { hint: `It must cover all names of a virtual host: ${listed(sites, 5, '; ')}` },
    );
  }
  const paths = covered.filter((place) => place.name !== name).map(({ path }) => path);
  if (paths.length === 0) return target.text;
  const edited = setInYaml(
    target.text,
    paths.map((path) => ({ op: 'set', path, value: { certificate: name } })),
  );
  if (edited !== undefined) return edited.text;
  const where = listed(
    paths.map((path) => path.join('.')),
    3,
  );
  throw new ShoalError('certificate-no-place', `${stored}, but YAML anchors prevent changing only ${where}`, {
    hint: `Write { certificate: ${name} } there in your spec, and apply it.`,
  });
}
