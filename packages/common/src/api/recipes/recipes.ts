/** Recipes turn a few answers into several services (`@shoal/common/recipes`). This module works in browsers. */

import { application } from './application.js';
import { balancerQuestions, chooseEntrance, expose, hostQuestion } from './balancer.js';
import { identityCluster } from './identity-cluster.js';
import { callable, outside, unitOwner } from './neighbors.js';
import { type Recipe, words } from './recipe.js';
import { RecipeBuilder } from './recipe-builder.js';
import { hasSeveralSites, nodesOn } from './spread.js';

export {
  callbackPath,
  consoleClientEdits,
  consoleLoginSettings,
  defaultAdminGroup,
  isChosen,
  type LoginRealm,
  loginRealms,
} from './console-login.js';
export { type Answers, chosenNodes, type Question } from './question.js';
export {
  type Addition,
  freeName,
  type Recipe,
  type RecipeContext,
  recipeNameMistake,
  shareOneMachine,
  suggestedNodes,
} from './recipe.js';

const httpsSite: Recipe = {
  id: 'https-site',
  title: 'HTTPS site',
  description: 'Your files on nginx, behind a load balancer with a certificate',
  name: 'site',
  suffixes: ['', '-lb'],
  questions: (around, { nodes = 'all' } = {}) => [
    hostQuestion(around, nodes),
    {
      key: 'root',
      label: 'Directory',
      hint: 'Where the files are on each node, such as /var/www/shop. Empty: a placeholder page.',
      at: /\/params\/root/,
    },
    ...balancerQuestions(around, nodes),
  ],
  add(answers, around) {
    const { name, nodes, texts } = answers;
    const { root } = texts;
    const builder = new RecipeBuilder(answers, around);
    const [entrance, port] = [chooseEntrance(builder), builder.port(8081)];
    const addsNginx = entrance.shared === undefined && entrance.blueprint === 'nginx-lb';
    builder.service('', 'nginx', {
      listenPort: port,
      listenOn: 'node',
      ...((addsNginx || unitOwner(around, nodes, 'nginx')) && { ownUnit: true }),
      ...(root ? { root } : { body: `${name} is running.` }),
    });
    expose(builder, entrance, { port });
    return builder.addition;
  },
};

/** KrakenD drops all others. Its wildcard would also pass on headers that an API only trusts from a proxy. */
const passedHeaders = [
  ...['Authorization', 'Cookie', 'Origin', 'User-Agent', 'X-Forwarded-Proto'],
  ...['Accept', 'Accept-Language', 'Content-Type', 'Content-Length', 'Content-Encoding'],
  ...['If-Match', 'If-None-Match', 'If-Modified-Since'],
];

const apiGateway: Recipe = {
  id: 'api-gateway',
  title: 'API gateway',
  description: 'KrakenD passes requests to your API, behind a load balancer with a certificate',
  prerequisite:
    'KrakenD isn’t part of Debian or Ubuntu. Add its repository https://repo.krakend.io/apt to the nodes, or give its .deb file to the controller: shoal package add FILE',
  name: 'api',
  suffixes: ['', '-lb'],
  questions: (around, { nodes = 'all' } = {}) => [
    hostQuestion(around, nodes),
    {
      key: 'service',
      label: 'Your API',
      kind: 'choice',
      choices: [
        { value: outside, label: 'Outside this cluster' },
        ...callable(around, nodes).map(({ name }) => ({ value: name, label: `The service ${name}` })),
      ],
      hint: 'Calls to a service of this cluster are spread over its healthy instances.',
      at: /\/params\/service$/,
    },
    {
      key: 'backend',
      label: 'Address of your API',
      hint: 'Such as http://10.0.0.5:8080.',
      when: ({ service }) => service === outside,
      isRequired: true,
      at: /\/params\/hosts/,
    },
    {
      key: 'path',
      label: 'First endpoint',
      hint: 'A path such as /users/{id}. Your API also gets the query, Authorization and other usual headers. Add more endpoints in the service’s settings.',
      isRequired: true,
      at: /\/params\/endpoints(?!.*\/(method|inputHeaders))/,
    },
    {
      key: 'methods',
      label: 'Methods',
      kind: 'list',
      hint: 'Any of GET, POST, PUT, PATCH and DELETE.',
      suggested: 'GET',
      at: /\/params\/endpoints\/.*\/method/,
    },
    {
      key: 'headers',
      label: 'More headers to pass on',
      kind: 'list',
      hint: `Optional, such as X-Api-Key. These always pass: ${passedHeaders.join(', ')}.`,
      isAdvanced: true,
      mistake: (text) => (/[^\w\s-]/.test(text) ? 'Enter only names, such as X-Api-Key' : undefined),
    },
    ...balancerQuestions(around, nodes),
  ],
  add(answers, around) {
    const { service = '', backend = '', path = '', methods, headers } = answers.texts;
    const called = callable(around, answers.nodes).find(({ name }) => name === service);
    const builder = new RecipeBuilder(answers, around);
    const [entrance, port] = [chooseEntrance(builder), builder.port(8081)];
    const endpoints = [...new Set(words(methods?.toUpperCase() || 'GET'))].map((method) => ({
      path,
      method,
      inputQueryStrings: ['*'],
      inputHeaders: [...new Set([...passedHeaders, ...words(headers)])],
      // Without no-op, KrakenD accepts only JSON objects, and hides the API's errors.
      outputEncoding: 'no-op',
      backends: [{ urlPattern: path, encoding: 'no-op' }],
    }));
    builder.service('', 'krakend', {
      listenPort: port,
      listenOn: 'node',
      ...(unitOwner(around, answers.nodes, 'krakend') && { ownUnit: true }),
      ...(called ? { service } : { hosts: [backend.replace(/\/$/, '')] }),
      ...(called && hasSeveralSites(nodesOn(around, answers.nodes)) && { preferSite: true }),
      endpoints,
    });
    builder.notes.push("KrakenD follows your API's redirects itself, so clients never get one.");
    if (called?.reachableFrom === 'balancers') {
      builder.set(['services', service, 'reachableFrom'], 'balancers-and-callers');
      builder.notes.push(`So far, only load balancers reach ${service}. It will also admit the gateway.`);
    }
    expose(builder, entrance, { port });
    return builder.addition;
  },
};

/** All recipes, in the order of the catalog. */
export const recipes: readonly Recipe[] = [httpsSite, apiGateway, application, identityCluster];
