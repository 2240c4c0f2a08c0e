import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { loadYaml, ShoalError } from '@shoal/common';

/** One of the demo's nodes. */
export interface DemoNode {
  readonly name: string;
  /** Loopback address that it has for itself. */
  readonly address: string;
  readonly metricsAddress: string;
  readonly directory: string;
  readonly configFile: string;
  readonly tokenFile: string;
}

/** Addresses and files of a demo. */
export interface DemoLayout {
  readonly directory: string;
  /** The address of the controller and of the first node. */
  readonly host: string;
  /** host:port of console and REST. */
  readonly httpAddress: string;
  readonly grpcAddress: string;
  readonly gossipAddress: string;
  readonly controllerConfig: string;
  readonly credentials: string;
  readonly spec: string;
  readonly nodes: readonly DemoNode[];
}

/** The service that the demo runs: nginx, or the example gateway if nginx isn't installed. */
export type DemoService = 'nginx' | 'gateway';

/** Port of the service on each node's own address. */
export const servicePort = 8080;

/** Port of the load balancer on the first node, unless it is taken. */
export const balancerPort = 8088;
export const balancerBlueprint = 'demo-balancer';

/** What `shoal demo try` can show. */
export const scenarioSummaries = {
  'bad-release': 'a bad release undoes itself (30 s)',
  'lost-node': 'a node dies, and the others take over (30 s)',
  'stopped-controller': 'nodes degrade, keep serving, and recover (2 min)',
} as const;
export type ScenarioName = keyof typeof scenarioSummaries;

/**
 * First three numbers of the demo's loopback addresses. Nodes use .1 to .3, and the controller's gossip uses
 * .4.
 */
export const defaultNetwork = '127.0.0';

/**
 * The layout of a demo in this directory and loopback network.
 *
 * @throws ShoalError `invalid_input` if `network` isn't the start of a loopback address
 */
export function layoutOf(directory: string, network: string = defaultNetwork): DemoLayout {
  if (!/^127\.\d{1,3}\.\d{1,3}$/.test(network) || isIP(`${network}.1`) !== 4) {
    throw new ShoalError(
      'argument-invalid',
      `--network ${network}: expected the first three numbers of a loopback address, e.g. 127.0.1`,
    );
  }
  const root = resolve(directory);
  return {
    directory: root,
    host: `${network}.1`,
    httpAddress: `${network}.1:9897`,
    grpcAddress: `${network}.1:9898`,
    gossipAddress: `${network}.4:9896`,
    controllerConfig: join(root, 'controller.yaml'),
    credentials: join(root, 'controller', 'admin-credentials.json'),
    spec: join(root, 'cluster.yaml'),
    nodes: [1, 2, 3].map((n) => ({
      name: `node-${n}`,
      address: `${network}.${n}`,
      metricsAddress: `${network}.${n}:9899`,
      directory: join(root, `node-${n}`),
      configFile: join(root, `node-${n}.yaml`),
      tokenFile: join(root, `node-${n}.token`),
    })),
  };
}

/** Writes a file unless it exists, to keep the user's changes. */
async function writeOnce(file: string, text: string): Promise<void> {
  try {
    await writeFile(file, text, { flag: 'wx', mode: 0o644 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

/** Writes the configurations of the controller and the agents, unless they exist. */
export async function writeConfigurations(layout: DemoLayout, blueprints: readonly string[]): Promise<void> {
  await mkdir(layout.directory, { recursive: true });
  await writeOnce(
    layout.controllerConfig,
    loadYaml().stringify({
      cluster: { name: 'demo' },
      dataDir: join(layout.directory, 'controller'),
      http: { listen: layout.httpAddress },
      grpc: { listen: layout.grpcAddress },
      gossip: { listen: layout.gossipAddress },
      blueprints,
    }),
  );
  for (const node of layout.nodes) {
    await writeOnce(
      node.configFile,
      loadYaml().stringify({
        node: { name: node.name, site: 'demo' },
        dataDir: node.directory,
        cluster: { controller: layout.grpcAddress, tokenFile: node.tokenFile },
        gossip: { listen: `${node.address}:9896` },
        metrics: { listen: node.metricsAddress },
        supervisor: 'process',
        blueprints,
      }),
    );
  }
}

/** The load balancer's lines in the spec. They come after those of web, so that it starts with a backend. */
export function balancerSpec(port: number = balancerPort): string {
  return `  balancer:
    blueprint: ${balancerBlueprint}
    nodes: [node-1]
    params: { service: web, listenPort: ${port} }`;
}

const listenParams: Readonly<Record<DemoService, string>> = {
  nginx: `listenPort: ${servicePort}\n      listenOn: node`,
  gateway: `port: ${servicePort}`,
};

/** The demo's own spec. `port`: that of its load balancer; undefined for none. */
export function demoSpec(service: DemoService, port: number | undefined): string {
  return `# The demo's spec. Edit it, then run \`shoal plan\` and \`shoal apply\`.
cluster: demo
services:
  web:
    blueprint: ${service}
    nodes: all
    params:
      ${listenParams[service]}
      body: "Hello from Shoal.\\n"
${port === undefined ? '' : `${balancerSpec(port)}\n`}`;
}

/** Writes this spec unless the demo has one, and returns the text of its file. */
export async function writeSpec(layout: DemoLayout, spec: string): Promise<string> {
  await writeOnce(layout.spec, spec);
  return await readFile(layout.spec, 'utf8');
}
