import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { createBlueprintSet, type LoadedBlueprint, parseYaml, type Spec } from '@shoal/common';
import type { Test } from 'tap';
import { TestAuthority } from '../../records/certificates/openssl.test.support.js';
import { ImagePins, type ImagePinsDeps, type PinInput, type PinnedSpec } from './image-pins.js';
import type { RetryPolicy } from './registries.js';

const container = { image: '{{ params.image }}', registry: '{{ params.registry | json }}' };
const parameters = { image: { type: 'string' }, registry: { type: 'object', default: {} } };
const blueprints = createBlueprintSet([
  { name: 'box', version: '1.0.0', parameters, process: { container } },
  { name: 'plain', version: '1.0.0', parameters: {} },
] as unknown as LoadedBlueprint[]);

/** Long enough for a busy machine. */
export const patient: RetryPolicy = { timeoutMs: 120_000, pausesMs: [1, 1] };

export function createPins(deps: Partial<ImagePinsDeps> = {}): ImagePins {
  const retryPolicies = { first: patient, again: { ...patient, pausesMs: [] } };
  return new ImagePins({
    archives: { find: async () => undefined, all: async () => [] },
    retryPolicies,
    ...deps,
  });
}

export interface PinOptions extends Partial<PinInput> {
  readonly pins?: ImagePins;
  /** The value of a secret. Default: there are none. */
  readonly secret?: (name: string) => string;
}

/** Pins the spec with these lines below `services`, by default for one amd64 node. */
export function pinServices(lines: readonly string[], options: PinOptions = {}): Promise<PinnedSpec> {
  const { pins = createPins(), secret, ...input } = options;
  const document = parseYaml(['services:', ...lines].join('\n  '), 'cluster.yaml');
  const nodes = [{ name: 'n1', site: 'a', architecture: 'x64' }];
  const spec = document.value as Spec;
  const secrets: PinInput['secrets'] = {
    has: () => secret !== undefined,
    allows: () => true,
    reveal: async ({ name }) => secret?.(name) ?? '',
  };
  return pins.pin({ spec, blueprints, nodes, secrets, previous: {}, ...input }, document);
}

/** The lines of a service. As the first one, it has its image at 6:14, and its registry at 7:17. */
export function service(name: string, image: unknown, registry: object = { insecure: true }): string[] {
  const params = [`    image: ${JSON.stringify(image)}`, `    registry: ${JSON.stringify(registry)}`];
  return [`${name}:`, '  blueprint: box', '  nodes: all', '  params:', ...params];
}

/** The digest to which the service `web` is pinned. */
export async function pinned(
  image: unknown,
  registry?: object,
  options?: PinOptions,
): Promise<string | undefined> {
  const { images } = await pinServices(service('web', image, registry), options);
  return Object.values(images['web'] ?? {})[0]?.digest;
}

/** A certificate for 127.0.0.1 from an authority of its own. */
export function issueCertificate(t: Test): { ca: string; cert: string; key: string; directory: string } {
  const authority = new TestAuthority(t.testdir());
  authority.issue('server', { by: 'root', hosts: ['127.0.0.1'] });
  const [ca = '', cert = '', key = ''] = ['root.pem', 'server.pem', 'server.key'].map((file) =>
    authority.text(file),
  );
  return { ca, cert, key, directory: authority.directory };
}

/** Starts a server that stops with the test. Returns `127.0.0.1:PORT`. */
export async function serve(
  t: Test,
  listener: RequestListener,
  tls?: { cert: string; key: string },
): Promise<string> {
  const server = tls ? createTlsServer({ cert: tls.cert, key: tls.key }, listener) : createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
