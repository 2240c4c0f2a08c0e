/** The recipe "Identity cluster". This module works in browsers. */

import { proxyPort } from '../model/references/proxy-port.js';
import type { NodeSelector } from '../model/spec/spec.js';
import { chosenNodes, type Question } from './question.js';
import { balancerQuestions, chooseEntrance, expose, hostQuestion } from './recipe-balancer.js';
import { addDatabase, databaseQuestion, databaseServices, hostnameOf } from './recipe-database.js';
import { Draft } from './recipe-draft.js';
import { type NamedService, neighbors, serviceChoices } from './recipe-neighbors.js';
import { freeName, type Recipe, type RecipeContext, words } from './recipe-parts.js';
import { blueprintName } from './recipe-ports.js';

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

/** The parameter `realms`, and its signing keys. */
function addRealm(draft: Draft, directory: object | undefined): object {
  const { realm = '', clientSecret } = draft.texts;
  const { consoleUrl, spec } = draft.around;
  const used = JSON.stringify(spec.services);
  const signingKey = freeName(draft.name, (name) => used.includes(`"signingKey":"${name}"`));
  if (!Object.hasOwn(spec.signingKeys ?? {}, signingKey))
    draft.set(['signingKeys', signingKey], { rotateEvery: '30d', cacheTime: '5m' });
  const definition = {
    bruteForceProtected: true,
    ...(consoleUrl &&
      clientSecret && {
        clients: [consoleClient(consoleUrl, draft.secret('-console-secret', clientSecret))],
      }),
  };
  return { [realm]: { signingKey: { signingKey }, ...(directory && { directory }), definition } };
}

/** With its database, directory and load balancer. */
function addKeycloak(draft: Draft): void {
  const { host, password, external, proxies, downloadFrom, version, javaOptions } = draft.texts;
  const entrance = external ? undefined : chooseEntrance(draft);
  const tlsPort = entrance?.tlsPort ?? (Number(draft.texts['tlsPort']) || 443);
  const [port, checkPort] = [draft.port(8443), draft.port(9000)];
  const db = addDatabase(draft, 'keycloak');
  const directory = draft.texts['directory'] ? addDirectory(draft) : undefined;
  const { hostname, certificate } = draft.identity('-internal', '');
  const params = {
    publicUrl: `https://${host}${tlsPort === 443 ? '' : `:${tlsPort}`}`,
    internalName: hostname,
    certificate,
    listenPort: port,
    managementPort: checkPort,
    ...(external && { trustedProxies: words(proxies) }),
    database: {
      host: db.hostname,
      address: { host: db.service, via: 'proxy' },
      port: proxyPort,
      name: db.name,
    },
    databasePassword: db.password,
    adminPassword: draft.secret('-admin-password', password),
    automationSecret: draft.secret('-automation-secret'),
    ...(downloadFrom && { downloadFrom }),
    ...(version && { version }),
    ...(javaOptions && { javaOptions: words(javaOptions) }),
    realms: addRealm(draft, directory),
  };
  draft.service('', 'keycloak', params, directory && { needs: [directory.service] });
  if (entrance === undefined) {
    draft.notes.push(
      `Your load balancer must send HTTPS to port ${port} of the nodes, with sticky sessions, and check https://NODE:${checkPort}/health/ready.`,
    );
    return;
  }
  const tls = { serverName: hostname, ca: 'cluster', clientCertificate: draft.identity('-lb').certificate };
  expose(draft, entrance, { port, checkPort, checkPath: '/health/ready', sticky: 'cookie', tls });
}

/** Returns the realm's `directory`. */
function addDirectory(draft: Draft): { service: string; suffix: string; password: object; tlsPort: number } {
  const { suffix = '', directoryPassword, schema } = draft.texts;
  const nodes = chosenNodes(draft, 'directoryNodes');
  const [password, port] = [draft.secret('-ldap-reader'), draft.port(636, 1636, nodes)];
  const params = {
    ...draft.identity('-ldap'),
    suffix,
    tlsPort: port,
    adminPassword: draft.secret('-ldap-password', directoryPassword),
    readerPassword: password,
    ...(schema && { schemas: { custom: schema } }),
  };
  draft.service('-ldap', 'openldap', params, { nodes });
  return { service: `${draft.name}-ldap`, suffix, password, tlsPort: port };
}

function addCacheAndFolders(draft: Draft): void {
  if (draft.texts['cache'])
    draft.service('-cache', 'redis', {
      ...draft.identity('-cache'),
      password: draft.secret('-cache-password'),
    });
  const folders = words(draft.texts['folders']).map((path, index) => [
    `folder-${index + 1}`,
    { path, shared: true },
  ]);
  if (folders.length > 0)
    draft.service('-files', 'files', { ...draft.identity('-files'), folders: Object.fromEntries(folders) });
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
    ...realmQuestions,
    ...(around.consoleUrl ? [consoleQuestion] : []),
    ...directoryQuestions,
    ...otherQuestions.map((question) => ({ ...question, isAdvanced: true })),
  ],
  add(answers, around) {
    const draft = new Draft(answers, around);
    addKeycloak(draft);
    addCacheAndFolders(draft);
    // A bare host installs Java and builds Keycloak, which can take longer than the default.
    if (!around.spec.rollout?.nodeDeadline) draft.set(['rollout', 'nodeDeadline'], '20m');
    return draft.addition;
  },
};
