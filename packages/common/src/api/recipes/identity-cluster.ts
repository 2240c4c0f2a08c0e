/** The recipe "Identity cluster". This module works in browsers. */

import { proxyPort } from '../../model/references/proxy-port.js';
import type { NodeSelector } from '../../model/spec/spec.js';
import { balancerQuestions, chooseEntrance, expose, hostQuestion } from './balancer.js';
import { addDatabase, databaseQuestion, databaseServices, hostnameOf, voterQuestion } from './database.js';
import { type NamedService, neighbors, serviceChoices } from './neighbors.js';
import { blueprintName } from './ports.js';
import { chosenNodes, type Question } from './question.js';
import { freeName, type Recipe, type RecipeContext, usedNames, words } from './recipe.js';
import { RecipeBuilder } from './recipe-builder.js';

const withDirectory: Question['when'] = ({ directory }) => Boolean(directory);
const withDownload: Question['when'] = ({ download }) => Boolean(download);

const entranceQuestions = (around: RecipeContext, nodes: NodeSelector): Question[] => [
  {
    ...hostQuestion(around, nodes),
    hint: 'Such as id.example. Point it to the nodes, or to your own load balancer, in your DNS.',
    isRequired: true,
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
    kind: 'list',
    hint: 'One on each line. Keycloak trusts their X-Forwarded headers.',
    isRequired: true,
    when: ({ external }) => Boolean(external),
    at: /\/trustedProxies/,
  },
  ...balancerQuestions(around, nodes).map(
    (question): Question => ({
      ...question,
      when: (texts) => !texts['external'] && (question.when?.(texts) ?? true),
    }),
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
    key: 'adminNetworks',
    label: 'Administrators’ networks',
    kind: 'list',
    hint: 'Only they reach the admin console. One on each line, such as 203.0.113.0/24. Empty: private addresses and the nodes.',
    when: ({ external }) => !external,
    at: /\/adminNetworks/,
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

const directoryQuestions: readonly Question[] = [
  {
    key: 'directory',
    label: 'Users come from a directory',
    kind: 'flag',
    hint: 'Adds OpenLDAP. Add people in Keycloak, or with its action import.',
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
    kind: 'list',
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

/** Each Keycloak maps its database's host name to its own proxy in /etc/hosts, so two on a node can't share one. */
function usableDatabases(around: RecipeContext, nodes: NodeSelector): NamedService[] {
  const mapped = neighbors(around, nodes)
    .filter((service) => blueprintName(service) === 'keycloak')
    .map(
      ({ params }) => (params?.['database'] as { host?: string } | undefined)?.host ?? 'postgresql.internal',
    );
  return databaseServices(around).filter((service) => !mapped.includes(hostnameOf(service)));
}

/** The parameter `realms`, and its signing keys. */
function addRealm(builder: RecipeBuilder, directory: object | undefined): object {
  const { realm = '' } = builder.texts;
  const { spec } = builder.around;
  const used = usedNames(builder.around, 'signingKey');
  const signingKey = freeName(builder.name, (name) => used.has(name));
  if (!Object.hasOwn(spec.signingKeys ?? {}, signingKey))
    builder.set(['signingKeys', signingKey], { rotateEvery: '30d', cacheTime: '5m' });
  const definition = {
    bruteForceProtected: true,
  };
  return { [realm]: { signingKey: { signingKey }, ...(directory && { directory }), definition } };
}

/** With its database, directory and load balancer. */
function addKeycloak(builder: RecipeBuilder): void {
  const { host, password, external, proxies, downloadFrom, version, javaOptions } = builder.texts;
  const entrance = external ? undefined : chooseEntrance(builder);
  const tlsPort = entrance?.tlsPort ?? (Number(builder.texts['tlsPort']) || 443);
  const [port, checkPort] = [builder.port(8443), builder.port(9000)];
  const adminNetworks = words(builder.texts['adminNetworks']);
  const db = addDatabase(builder, 'keycloak');
  const directory = builder.texts['directory'] ? addDirectory(builder) : undefined;
  const { hostname, certificate } = builder.identity('-internal', '');
  const params = {
    publicUrl: `https://${host}${tlsPort === 443 ? '' : `:${tlsPort}`}`,
    internalName: hostname,
    certificate,
    listenPort: port,
    managementPort: checkPort,
    ...(external && { trustedProxies: words(proxies) }),
    ...(adminNetworks.length > 0 && { adminNetworks }),
    database: {
      host: db.hostname,
      address: { host: db.service, via: 'proxy' },
      port: proxyPort,
      name: db.name,
    },
    databasePassword: db.password,
    adminPassword: builder.secret('-admin-password', password),
    automationSecret: builder.secret('-automation-secret'),
    ...(downloadFrom && { downloadFrom }),
    ...(version && { version }),
    ...(javaOptions && { javaOptions: words(javaOptions) }),
    realms: addRealm(builder, directory),
  };
  builder.service('', 'keycloak', params, {
    ...(directory && { needs: [directory.service] }),
    ...(external && { publicPorts: [port, checkPort] }),
  });
  if (entrance === undefined) {
    builder.notes.push(
      `Your load balancer must send HTTPS to port ${port} of the nodes, with sticky sessions, and check https://NODE:${checkPort}/health/ready.`,
      'It must also keep /admin and /realms/master to your administrators’ networks. Shoal can’t do that for it.',
    );
    return;
  }
  const tls = { serverName: hostname, ca: 'cluster', clientCertificate: builder.identity('-lb').certificate };
  expose(builder, entrance, { port, checkPort, checkPath: '/health/ready', sticky: 'cookie', tls });
}

/** Returns the realm's `directory`. */
function addDirectory(builder: RecipeBuilder): {
  service: string;
  suffix: string;
  password: object;
  tlsPort: number;
} {
  const { suffix = '', directoryPassword, schema } = builder.texts;
  const nodes = chosenNodes(builder, 'directoryNodes');
  const [password, port] = [builder.secret('-ldap-reader'), builder.port(636, 1636, nodes)];
  const params = {
    ...builder.identity('-ldap'),
    suffix,
    tlsPort: port,
    adminPassword: builder.secret('-ldap-password', directoryPassword),
    readerPassword: password,
    ...(schema && { schemas: { custom: schema } }),
  };
  builder.service('-ldap', 'openldap', params, { nodes });
  return { service: `${builder.name}-ldap`, suffix, password, tlsPort: port };
}

function addCacheAndFolders(builder: RecipeBuilder): void {
  if (builder.texts['cache'])
    builder.service('-cache', 'redis', {
      ...builder.identity('-cache'),
      password: builder.secret('-cache-password'),
    });
  const folders = words(builder.texts['folders']).map((path, index) => [
    `folder-${index + 1}`,
    { path, shared: true },
  ]);
  if (folders.length > 0)
    builder.service('-files', 'files', {
      ...builder.identity('-files'),
      folders: Object.fromEntries(folders),
    });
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
  questions: (around, { nodes = 'all' } = {}) => [
    ...entranceQuestions(around, nodes),
    databaseQuestion(serviceChoices(usableDatabases(around, nodes), around, nodes)),
    voterQuestion,
    ...realmQuestions,
    ...directoryQuestions,
    ...otherQuestions.map((question) => ({ ...question, isAdvanced: true })),
  ],
  add(answers, around) {
    const builder = new RecipeBuilder(answers, around);
    addKeycloak(builder);
    addCacheAndFolders(builder);
    // A bare host installs Java and builds Keycloak, which can take longer than the default.
    if (!around.spec.rollout?.nodeDeadline) builder.set(['rollout', 'nodeDeadline'], '20m');
    return builder.addition;
  },
};
