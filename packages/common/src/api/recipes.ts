/** Recipes turn a few answers into several services (`@shoal/common/recipes`). This module works in browsers. */

import type { NodeSelector, Spec } from '../model/spec/spec.js';
import type { ChangeOperations } from './operations/change-operations.js';

type SpecEdit = ChangeOperations['spec.edit']['input']['edits'][number];

/** What a recipe must know about the cluster. */
export interface Surroundings {
  readonly spec: Pick<Spec, 'services' | 'create'>;
  /** The names that are stored. A recipe never replaces one. */
  readonly secrets: readonly string[];
  readonly certificates: readonly string[];
  /** The nodes share a machine, as in the demo. Each needs its own address, and ports that don't need root. */
  readonly isOneMachine: boolean;
}

/** One thing that a recipe asks for. */
export interface Question {
  readonly key: string;
  readonly label: string;
  readonly hint: string;
  /** Default: a line of text. `certificate`: the name of a stored one, or empty for a new one. */
  readonly kind?: 'lines' | 'password' | 'certificate';
  readonly suggested?: string;
  readonly isRequired?: boolean;
  /** Matches the paths of the spec's problems that this answer causes. */
  readonly at?: RegExp;
}

/** `name` is that of the main service, and the start of all other names. */
export interface Answers {
  readonly name: string;
  readonly nodes: NodeSelector;
  /** By the keys of the questions. */
  readonly texts: Readonly<Record<string, string>>;
}

/** What a recipe makes of its answers. */
export interface Addition {
  readonly edits: readonly SpecEdit[];
  /** The passwords that the user chose, by the names of their secrets. Store them before the plan. */
  readonly passwords?: Readonly<Record<string, string>>;
}

/** Several services that work together. Each recipe ends in a load balancer with HTTPS. */
export interface Recipe {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  /** The suggested name. */
  readonly name: string;
  /** What its services append to the name. */
  readonly suffixes: readonly string[];
  /** It has a database, whose nodes must be named. */
  readonly needsNames?: boolean;
  questions(around: Surroundings): readonly Question[];
  add(answers: Answers, around: Surroundings): Addition;
}

/** The service at whose addresses people reach the result of a recipe. */
export function balancerName(name: string): string {
  return `${name}-lb`;
}

/** Why a recipe can't use this name. Undefined: it can. */
export function recipeNameMistake(
  { suffixes }: Recipe,
  name: string,
  { spec }: Surroundings,
): string | undefined {
  // It also becomes part of the names of a user, a database, secrets and certificates.
  if (!/^[a-z]([a-z0-9-]{0,22}[a-z0-9])?$/.test(name))
    return "Use up to 24 characters from a-z, 0-9 and '-'. Start with a letter, and don't end with '-'";
  const taken = suffixes.map((suffix) => name + suffix).find((one) => Object.hasOwn(spec.services, one));
  return taken && `The service ${taken} exists already`;
}

function freeName(wanted: string, taken: readonly string[]): string {
  let name = wanted;
  for (let number = 2; taken.includes(name); number += 1) name = `${wanted}-${number}`;
  return name;
}

/** The first port from `wanted` that no service mentions. The plan finds conflicts with blueprints' defaults. */
function freePort(wanted: number, { spec }: Surroundings): number {
  const mentioned = new Set(JSON.stringify(spec.services).match(/\d+/g));
  let port = wanted;
  while (mentioned.has(String(port))) port += 1;
  return port;
}

/** Other text stays as it is, so that the controller reports it. */
function toPort(text = ''): number | string {
  return /^\d{1,5}$/.test(text) ? Number(text) : text;
}

function setService(name: string, blueprint: string, nodes: NodeSelector, params: object): SpecEdit {
  return { op: 'set', path: ['services', name], value: { blueprint, nodes, params } };
}

function createCertificate(name: string, hosts: readonly string[]): SpecEdit {
  return { op: 'set', path: ['create', 'certificates', name], value: { hosts } };
}

const hostQuestion: Question = {
  key: 'host',
  label: 'Host name',
  hint: 'Such as shop.example. Point it to the nodes in your DNS. Empty: use the addresses of the nodes.',
  at: /\/sites\/0\/hosts|^\/create\/certificates\/.*\/hosts/,
};

function balancerQuestions(around: Surroundings): Question[] {
  const suggest = (usual: number, high: number) => `${around.isOneMachine ? freePort(high, around) : usual}`;
  return [
    {
      key: 'certificate',
      label: 'Certificate',
      kind: 'certificate',
      hint: 'Browsers warn about the cluster’s CA until you import it. To get it: shoal certificate ca',
      at: /\/(tls|tlsCertificate)(\/|$)/,
    },
    {
      key: 'tlsPort',
      label: 'HTTPS port',
      hint: '',
      suggested: suggest(443, 8443),
      isRequired: true,
      at: /\/params\/tlsPort/,
    },
    {
      key: 'httpPort',
      label: 'HTTP port',
      hint: 'It redirects to HTTPS.',
      suggested: suggest(80, 8880),
      isRequired: true,
      at: /-lb\/params\/listenPort/,
    },
  ];
}

/** HAProxy with HTTPS, in front of the main service's `port`. */
function balancer({ name, nodes, texts }: Answers, around: Surroundings, port: number | string): SpecEdit[] {
  const { host, certificate: stored, tlsPort, httpPort } = texts;
  const hosts = host ? [host] : [];
  const certificate = stored || freeName(name, around.certificates);
  return [
    setService(balancerName(name), 'haproxy', nodes, {
      service: name,
      backendPort: port,
      listenPort: toPort(httpPort),
      tlsPort: toPort(tlsPort),
      tlsCertificate: { certificate },
      ...(around.isOneMachine && { listenOn: 'node', adminPort: freePort(9181, around) }),
      // A site makes the name one of the addresses, and has the certificate checked against it.
      ...(host && {
        backends: { [name]: { service: name, port } },
        sites: [{ hosts, tls: { certificate }, backend: name }],
      }),
    }),
    ...(stored ? [] : [createCertificate(certificate, hosts)]),
  ];
}

const httpsSite: Recipe = {
  id: 'https-site',
  title: 'HTTPS site',
  description: 'Your files on nginx, behind HAProxy with a certificate',
  name: 'site',
  suffixes: ['', '-lb'],
  questions: (around) => [
    hostQuestion,
    {
      key: 'root',
      label: 'Directory',
      hint: 'Where the files are on each node, such as /var/www/shop. Empty: a placeholder page.',
      at: /\/params\/root/,
    },
    ...balancerQuestions(around),
  ],
  add(answers, around) {
    const { name, nodes, texts } = answers;
    const { root } = texts;
    const listenPort = freePort(8081, around);
    const content = root ? { root } : { body: `${name} is running.` };
    return {
      edits: [
        setService(name, 'nginx', nodes, { listenPort, listenOn: 'node', ...content }),
        ...balancer(answers, around, listenPort),
      ],
    };
  },
};

const apiGateway: Recipe = {
  id: 'api-gateway',
  title: 'API gateway',
  description: 'KrakenD passes requests to your API, behind HAProxy with a certificate',
  name: 'api',
  suffixes: ['', '-lb'],
  questions: (around) => [
    hostQuestion,
    {
      key: 'backend',
      label: 'Address of your API',
      hint: 'Such as http://10.0.0.5:8080.',
      isRequired: true,
      at: /\/params\/hosts/,
    },
    {
      key: 'path',
      label: 'First endpoint',
      hint: 'A path for GET requests, such as /users/{id}. Add more in the settings of the service.',
      isRequired: true,
      at: /\/params\/endpoints/,
    },
    ...balancerQuestions(around),
  ],
  add(answers, around) {
    const { name, nodes, texts } = answers;
    const { backend = '', path = '' } = texts;
    const listenPort = freePort(8081, around);
    // Without no-op, KrakenD accepts only JSON objects, and hides the API's errors.
    const endpoints = [
      { path, outputEncoding: 'no-op', backends: [{ urlPattern: path, encoding: 'no-op' }] },
    ];
    return {
      edits: [
        setService(name, 'krakend', nodes, { listenPort, listenOn: 'node', hosts: [backend], endpoints }),
        ...balancer(answers, around, listenPort),
      ],
    };
  },
};

const applicationQuestions: readonly Question[] = [
  {
    key: 'url',
    label: 'Download URL',
    hint: 'Your program, or an archive with it. It gets PORT and DATABASE_URL in its environment.',
    isRequired: true,
    at: /\/params\/url/,
  },
  {
    key: 'sha256',
    label: 'SHA-256',
    hint: 'The checksum of the download.',
    isRequired: true,
    at: /\/params\/sha256/,
  },
  {
    key: 'command',
    label: 'Command',
    hint: 'Words without quotes, such as ./bin/shop serve. Empty: the downloaded program.',
    at: /\/params\/command/,
  },
  {
    key: 'password',
    label: 'Administrator’s password',
    kind: 'password',
    hint: 'Optional. Review stores it as a secret, which the program gets as ADMIN_PASSWORD.',
    at: /\/environment\/ADMIN_PASSWORD/,
  },
  {
    key: 'environment',
    label: 'More variables',
    kind: 'lines',
    hint: 'NAME=value on each line. Everyone who can see the spec can read them.',
    at: /\/params\/environment\/(?!ADMIN_PASSWORD|DATABASE_URL)/,
  },
];

/** Lines of `NAME=value`. A line without `=` has no value, so that the controller reports it. */
function variables(text: string): Record<string, string | null> {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return Object.fromEntries(
    lines.map((line) => {
      const [key = '', ...rest] = line.split('=');
      return [key.trim(), rest.length === 0 ? null : rest.join('=').trim()];
    }),
  );
}

const application: Recipe = {
  id: 'application',
  title: 'Application with a database',
  description: 'Your program with replicated PostgreSQL, behind HAProxy with a certificate',
  name: 'app',
  suffixes: ['', '-db', '-lb'],
  needsNames: true,
  questions: (around) => [hostQuestion, ...applicationQuestions, ...balancerQuestions(around)],
  add(answers, around) {
    const { name, nodes, texts } = answers;
    const { url = '', sha256 = '', command, password, environment = '' } = texts;
    const [db, user, port] = [`${name}-db`, name.replaceAll('-', '_'), freePort(8081, around)];
    const [hostname, certificate] = [`${db}.internal`, freeName(db, around.certificates)];
    const secret = freeName(`${db}-password`, around.secrets);
    const admin = freeName(`${name}-admin-password`, around.secrets);
    const isListed = around.spec.create?.secrets?.includes(secret);
    return {
      edits: [
        setService(db, 'postgresql', nodes, {
          hostname,
          certificate: { certificate },
          databases: { [user]: { password: { secret } } },
        }),
        setService(name, 'app', nodes, {
          url,
          sha256,
          ...(command && { command: command.split(/\s+/) }),
          port,
          environment: {
            DATABASE_URL: { url: [`postgres://${user}:`, { secret }, '@', { address: db }, `/${user}`] },
            ...variables(environment),
            ...(password && { ADMIN_PASSWORD: { secret: admin } }),
          },
        }),
        ...balancer(answers, around, port),
        createCertificate(certificate, [hostname]),
        ...(isListed ? [] : [{ op: 'append', path: ['create', 'secrets'], value: secret } as const]),
      ],
      ...(password && { passwords: { [admin]: password } }),
    };
  },
};

/** All recipes, in the order of the catalog. */
export const recipes: readonly Recipe[] = [httpsSite, apiGateway, application];
