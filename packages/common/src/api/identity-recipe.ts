/** The recipe "Identity cluster". This module works in browsers. */

import { proxyPort } from '../model/references/proxy-port.js';
import {
  type Answers,
  adminPort,
  balancerQuestions,
  chosenNodes,
  createCertificate,
  createSecrets,
  freeName,
  hostQuestion,
  onlyForBalancers,
  type Question,
  type Recipe,
  type RecipeContext,
  type SpecEdit,
  setService,
  toPort,
} from './recipe-parts.js';

const withDirectory: Question['when'] = ({ directory }) => Boolean(directory);
const withDownload: Question['when'] = ({ download }) => Boolean(download);

const entranceQuestions = (around: RecipeContext): Question[] => [
  {
    ...hostQuestion,
    hint: 'Such as id.example. Point it to the nodes, or to your own load balancer, in your DNS.',
    isRequired: true,
    at: /\/sites\/0\/hosts|^\/create\/certificates\/.*\/hosts|\/publicUrl/,
  },
  {
    key: 'external',
    label: 'An external load balancer serves this name',
    kind: 'flag',
    hint: 'Shoal then adds no load balancer.',
  },
  {
    key: 'proxies',
    label: 'Its addresses',
    kind: 'lines',
    hint: 'One on each line. It must send HTTPS to port 8443 of the nodes, with sticky sessions, and check https://NODE:9000/health/ready.',
    isRequired: true,
    when: ({ external }) => Boolean(external),
    at: /\/trustedProxies/,
  },
  ...balancerQuestions(around).map(
    (question): Question => ({ ...question, when: ({ external }) => !external }),
  ),
];

const realmQuestions: readonly Question[] = [
  {
    key: 'password',
    label: 'Administrator’s password',
    kind: 'password',
    hint: 'Of Keycloak’s user admin. Empty: a random one, which the service’s action first-password shows.',
    at: /^(?!.*-ldap\/).*\/adminPassword/,
  },
  {
    key: 'realm',
    label: 'Realm',
    hint: 'It has your users and applications. Its issuer is https://HOST/realms/REALM.',
    suggested: 'main',
    isRequired: true,
    at: /\/params\/realms(\/(?!.*\/(directory|definition))|$)/,
  },
];

const consoleQuestion: Question = {
  key: 'clientSecret',
  label: 'Client secret for this console',
  kind: 'password',
  hint: 'Optional. Adds the client shoal-console. Enter both later in Settings, Single sign-on.',
  mistake: (text) => (/\s/.test(text) ? 'Single sign-on needs a secret without spaces' : undefined),
  at: /\/definition\/clients/,
};

const directoryQuestions: readonly Question[] = [
  {
    key: 'directory',
    label: 'Users come from a directory',
    kind: 'flag',
    hint: 'Adds OpenLDAP, which Keycloak only reads. Fill it with its action import.',
  },
  {
    key: 'directoryNodes',
    label: 'Nodes of the directory',
    kind: 'nodes',
    hint: '',
    when: withDirectory,
    at: /-ldap\/nodes/,
  },
  {
    key: 'suffix',
    label: 'Suffix',
    hint: 'Its top entry, such as dc=example,dc=org or o=gluu. It can’t be changed later.',
    isRequired: true,
    when: withDirectory,
    at: /\/suffix/,
  },
  {
    key: 'directoryPassword',
    label: 'Directory’s password',
    kind: 'password',
    hint: 'Of cn=admin,SUFFIX, for LDAP tools. Empty: a random one, which you can replace in Secrets.',
    when: withDirectory,
    at: /-ldap\/params\/adminPassword/,
  },
  {
    key: 'schema',
    label: 'Custom schema',
    kind: 'lines',
    hint: 'Optional. The text of a .schema or .ldif file.',
    when: withDirectory,
    at: /\/schemas/,
  },
];

const otherQuestions: readonly Question[] = [
  {
    key: 'cache',
    label: 'Add a cache',
    kind: 'flag',
    hint: 'Redis, for your applications. Keycloak has its own.',
  },
  {
    key: 'folders',
    label: 'Shared folders',
    kind: 'lines',
    hint: 'Optional. A path on each line, such as /srv/uploads. What one node writes there reaches the others.',
    at: /\/folders/,
  },
  {
    key: 'download',
    label: 'Choose Keycloak’s download and Java options',
    kind: 'flag',
    hint: 'Otherwise the nodes get the blueprint’s version from Maven Central.',
  },
  {
    key: 'downloadFrom',
    label: 'Maven mirror',
    hint: 'Optional. Its URL.',
    when: withDownload,
    at: /\/downloadFrom/,
  },
  {
    key: 'version',
    label: 'Version',
    hint: 'Optional, such as 26.7.3.',
    when: withDownload,
    at: /\/version/,
  },
  {
    key: 'javaOptions',
    label: 'Java options',
    hint: 'Optional. Separated by spaces.',
    when: withDownload,
    at: /\/javaOptions/,
  },
];

const words = (text = ''): string[] => text.split(/\s+/).filter((word) => word !== '');

/** Collects the secrets and certificates that the services refer to. Their names start with the recipe's. */
class Credentials {
  readonly edits: SpecEdit[] = [];
  readonly passwords: Record<string, string> = {};
  readonly #name: string;
  readonly #around: RecipeContext;

  constructor(name: string, around: RecipeContext) {
    this.#name = name;
    this.#around = around;
  }

  /** With a random value, unless one was typed. */
  secret(suffix: string, typed = ''): { secret: string } {
    const secret = freeName(this.#name + suffix, this.#around.secrets);
    if (typed === '') this.edits.push(...createSecrets([secret], this.#around));
    else this.passwords[secret] = typed;
    return { secret };
  }

  certificate(suffix: string, host: string): { certificate: string } {
    const certificate = freeName(this.#name + suffix, this.#around.certificates);
    this.edits.push(createCertificate(certificate, [host]));
    return { certificate };
  }

  /** The parameters by which the nodes of a service recognize each other. */
  peers(suffix: string): { hostname: string; certificate: object } {
    const hostname = `${this.#name}${suffix}.internal`;
    return { hostname, certificate: this.certificate(suffix, hostname) };
  }
}

interface Making extends Answers {
  readonly around: RecipeContext;
  readonly create: Credentials;
  /** Keycloak's. */
  readonly port: number;
}

function haproxy({ name, nodes, texts, around, create, port }: Making): SpecEdit {
  const { host = '', certificate, httpPort, tlsPort } = texts;
  const clientCertificate = create.certificate('-lb', `${name}-lb.internal`);
  const login = {
    service: name,
    port,
    checkPort: 9000,
    checkPath: '/health/ready',
    sticky: 'cookie',
    tls: { serverName: `${name}.internal`, ca: 'cluster', clientCertificate },
  };
  const tls = certificate ? { certificate } : create.certificate('', host);
  return setService(`${name}-lb`, 'haproxy', nodes, {
    listenPort: toPort(httpPort),
    tlsPort: toPort(tlsPort),
    backends: { login },
    sites: [{ hosts: [host], tls, backend: 'login' }],
    ...adminPort(around),
  });
}

/** Its tokens have the claim `groups`, in which the console looks for roles. */
function consoleClient(url: string, secret: object): object {
  const config = { 'claim.name': 'groups', 'full.path': 'false', 'id.token.claim': 'true' };
  return {
    clientId: 'shoal-console',
    secret,
    redirectUris: [`${url}/api/v1/sso/callback`],
    attributes: { 'post.logout.redirect.uris': `${url}/` },
    protocolMappers: [
      { name: 'groups', protocol: 'openid-connect', protocolMapper: 'oidc-group-membership-mapper', config },
    ],
  };
}

/** Keycloak and its signing keys. `database` and `directory` are parameters. */
function keycloak(
  making: Making,
  database: object,
  password: object,
  directory?: { service: string },
): SpecEdit[] {
  const { name, nodes, texts, around, create, port } = making;
  const {
    host,
    tlsPort = '443',
    realm = '',
    clientSecret,
    external,
    proxies,
    downloadFrom,
    version,
    javaOptions,
  } = texts;
  const { consoleUrl, spec } = around;
  const signingKey = freeName(name, Object.keys(spec.signingKeys ?? {}));
  const definition = {
    bruteForceProtected: true,
    ...(consoleUrl &&
      clientSecret && {
        clients: [consoleClient(consoleUrl, create.secret('-console-secret', clientSecret))],
      }),
  };
  const params = {
    publicUrl: `https://${host}${tlsPort === '443' ? '' : `:${tlsPort}`}`,
    internalName: `${name}.internal`,
    certificate: create.certificate('-internal', `${name}.internal`),
    listenPort: port,
    ...(external && { trustedProxies: words(proxies) }),
    database,
    databasePassword: password,
    adminPassword: create.secret('-admin-password', texts['password']),
    automationSecret: create.secret('-automation-secret'),
    ...(downloadFrom && { downloadFrom }),
    ...(version && { version }),
    ...(javaOptions && { javaOptions: words(javaOptions) }),
    realms: { [realm]: { signingKey: { signingKey }, ...(directory && { directory }), definition } },
  };
  return [
    setService(name, 'keycloak', nodes, params, directory && [directory.service]),
    { op: 'set', path: ['signingKeys', signingKey], value: { rotateEvery: '30d', cacheTime: '5m' } },
  ];
}

function openldap(making: Making, readerPassword: object): SpecEdit {
  const { name, texts, create } = making;
  const { suffix, directoryPassword, schema } = texts;
  return setService(`${name}-ldap`, 'openldap', chosenNodes(making, 'directoryNodes'), {
    ...create.peers('-ldap'),
    suffix,
    adminPassword: create.secret('-ldap-password', directoryPassword),
    readerPassword,
    ...(schema && { schemas: { custom: schema } }),
  });
}

function cacheAndFolders({ name, nodes, texts, create }: Making): SpecEdit[] {
  const edits: SpecEdit[] = [];
  if (texts['cache']) {
    const params = { ...create.peers('-cache'), password: create.secret('-cache-password') };
    edits.push(setService(`${name}-cache`, 'redis', nodes, params));
  }
  const folders = words(texts['folders']).map((path, index) => [
    `folder-${index + 1}`,
    { path, shared: true },
  ]);
  if (folders.length > 0) {
    const params = { ...create.peers('-files'), folders: Object.fromEntries(folders) };
    edits.push(setService(`${name}-files`, 'files', nodes, params));
  }
  return edits;
}

/** What examples/identity-cluster has, and the other parts of Gluu's Cluster Manager on request. */
export const identityCluster: Recipe = {
  id: 'identity-cluster',
  title: 'Identity cluster',
  description: 'Keycloak with replicated PostgreSQL and a load balancer, and optionally a directory of users',
  name: 'id',
  suffixes: ['', '-db', '-lb', '-ldap', '-cache', '-files'],
  entrance: '',
  needsNames: true,
  questions: (around) => [
    ...entranceQuestions(around),
    ...realmQuestions,
    ...(around.consoleUrl ? [consoleQuestion] : []),
    ...directoryQuestions,
    ...otherQuestions,
  ],
  add(answers, around) {
    const { name, nodes, texts } = answers;
    const create = new Credentials(name, around);
    const port = texts['tlsPort'] === '8443' ? 8444 : 8443;
    const making = { ...answers, around, create, port };
    const [db, password] = [create.peers('-db'), create.secret('-db-password')];
    const directory = texts['directory']
      ? { service: `${name}-ldap`, suffix: texts['suffix'], password: create.secret('-ldap-reader') }
      : undefined;
    const services = [
      setService(`${name}-db`, 'postgresql', nodes, { ...db, databases: { keycloak: { password } } }),
      ...(directory ? [openldap(making, directory.password)] : []),
      ...keycloak(
        making,
        { host: db.hostname, address: { host: `${name}-db`, via: 'proxy' }, port: proxyPort },
        password,
        directory,
      ),
      ...(texts['external'] ? [] : [haproxy(making), ...onlyForBalancers(answers, around)]),
      ...cacheAndFolders(making),
    ];
    // A bare host installs Java and builds Keycloak, which can take longer than the default.
    const deadline: SpecEdit = { op: 'set', path: ['rollout', 'nodeDeadline'], value: '20m' };
    return {
      edits: [...services, ...create.edits, ...(around.spec.rollout?.nodeDeadline ? [] : [deadline])],
      passwords: create.passwords,
    };
  },
};
