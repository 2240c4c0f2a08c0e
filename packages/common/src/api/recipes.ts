/** Recipes turn a few answers into several services (`@shoal/common/recipes`). This module works in browsers. */

import { identityCluster } from './identity-recipe.js';
import {
  balancer,
  balancerQuestions,
  createCertificate,
  createSecrets,
  freeName,
  freePort,
  hostQuestion,
  type Question,
  type Recipe,
  setService,
} from './recipe-parts.js';

export {
  type Answers,
  chosenNodes,
  joinedBalancer,
  type Question,
  type Recipe,
  type RecipeContext,
  recipeNameMistake,
  shareOneMachine,
  suggestedNodes,
} from './recipe-parts.js';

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
            DATABASE_URL: {
              url: [`postgres://${user}:`, { secret }, '@', { address: db, via: 'proxy' }, `/${user}`],
            },
            ...variables(environment),
            ...(password && { ADMIN_PASSWORD: { secret: admin } }),
          },
        }),
        ...balancer(answers, around, port),
        createCertificate(certificate, [hostname]),
        ...createSecrets([secret], around),
      ],
      ...(password && { passwords: { [admin]: password } }),
    };
  },
};

/** All recipes, in the order of the catalog. */
export const recipes: readonly Recipe[] = [httpsSite, apiGateway, application, identityCluster];
