/** The recipe "Application with a database". This module works in browsers. */

import { balancerQuestions, chooseEntrance, expose, hostQuestion } from './balancer.js';
import { addDatabase, databaseQuestion, databaseServices, voterQuestion } from './database.js';
import { serviceChoices } from './neighbors.js';
import { toPort } from './ports.js';
import { chosenVariables, type Question } from './question.js';
import { type Recipe, words } from './recipe.js';
import { RecipeBuilder } from './recipe-builder.js';

const fromUrl: Question['when'] = ({ source }) => source === 'url';
const fromImage: Question['when'] = ({ source }) => source === 'image';
const fromFiles: Question['when'] = ({ source }) => source !== 'image';

const quoted = /"([^"]*)"|'([^']*)'/g;

/** Quotes keep words together. Nothing else has a meaning, because no shell runs it. */
function commandWords(text: string): string[] {
  return (text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replace(quoted, '$1$2'));
}

function shellMistake(text: string): string | undefined {
  const [found] = /&&|[|;<>]|\$\S+/.exec(text.replace(quoted, '')) ?? [];
  return found && `No shell runs this. To use ${found}, write sh -c 'COMMAND'`;
}

const sourceQuestions: readonly Question[] = [
  {
    key: 'source',
    label: 'Program',
    kind: 'choice',
    choices: [
      { value: 'upload', label: 'Upload a build' },
      { value: 'url', label: 'Download it from a URL' },
      { value: 'image', label: 'Run a container image' },
    ],
    hint: 'It gets PORT and DATABASE_URL in its environment.',
  },
  {
    key: 'upload',
    label: 'Build',
    kind: 'upload',
    hint: 'Your program for Linux, or an archive with it.',
    isRequired: true,
    when: ({ source }) => source === 'upload',
    at: /\/params\/(upload|url)/,
  },
  {
    key: 'url',
    label: 'Download URL',
    hint: 'Your program for Linux, or an archive with it.',
    isRequired: true,
    when: fromUrl,
    at: /\/params\/url/,
  },
  {
    key: 'sha256',
    label: 'SHA-256',
    hint: 'The checksum of the download.',
    isRequired: true,
    when: fromUrl,
    at: /\/params\/sha256/,
  },
  {
    key: 'image',
    label: 'Image',
    hint: 'Such as registry.example/shop:1.4.',
    isRequired: true,
    when: fromImage,
    at: /\/params\/image/,
  },
  {
    key: 'containerPort',
    label: 'Port in the container',
    kind: 'port',
    hint: 'Empty: the program listens on the port in its variable PORT.',
    when: fromImage,
    at: /\/params\/containerPort/,
  },
];

const programQuestions = (name: string): Question[] => [
  {
    key: 'command',
    label: 'Command',
    hint: 'Such as ./bin/shop serve. Empty: the program itself, or the image’s command.',
    at: /\/params\/command/,
  },
  {
    key: 'healthPath',
    label: 'Health path',
    hint: 'Such as /healthz. It must answer with 2xx or 3xx. Empty: the port only has to accept connections.',
    at: /\/(healthPath|checkPath)/,
  },
  {
    key: 'migration',
    label: 'Migration',
    hint: `Optional. It runs once before each release, such as ./${name} migrate. An image’s entrypoint gets it as arguments.`,
    mistake: shellMistake,
    at: /\/tasks/,
  },
  {
    key: 'safeRestore',
    label: 'Going back one release is safe',
    kind: 'flag',
    hint: 'Each release leaves data that the one before can use. Shoal then undoes a bad release, even after a migration.',
  },
  {
    key: 'environment',
    label: 'Variables',
    kind: 'environment',
    hint: 'Optional. Your .env file, with NAME=value on each line. Passwords, keys and tokens become secrets.',
    at: /\/params\/(environment|secretEnvironment)/,
  },
];

const advancedQuestions: readonly Question[] = [
  {
    key: 'password',
    label: 'Administrator’s password',
    kind: 'password',
    hint: 'Optional. It becomes a secret, which the program gets as ADMIN_PASSWORD.',
  },
  {
    key: 'packages',
    label: 'Packages',
    kind: 'list',
    hint: 'Optional. What the program needs on the nodes, such as nodejs.',
    when: fromFiles,
    at: /\/params\/packages/,
  },
  {
    key: 'prepare',
    label: 'Preparation',
    hint: 'Optional. Each node runs it once in a new release, such as npm ci.',
    mistake: shellMistake,
    when: fromFiles,
    at: /\/params\/prepare/,
  },
  {
    key: 'registryUser',
    label: 'Registry’s user',
    hint: 'Only for a private image.',
    when: fromImage,
  },
  {
    key: 'registryPassword',
    label: 'Registry’s password',
    kind: 'password',
    hint: 'Or a token. It becomes a secret.',
    isRequired: true,
    when: ({ registryUser }) => Boolean(registryUser),
    at: /\/params\/registry/,
  },
];

/** Variables by their names. */
interface Environment {
  readonly plain: Record<string, string>;
  readonly secret: Record<string, object>;
}

function databaseUrl(builder: RecipeBuilder): object {
  const { service, name, password } = addDatabase(builder);
  return { database: name, service, password };
}

/** The recipe's own variables win, because a `.env` file usually describes a developer's machine. */
function environmentOf(builder: RecipeBuilder): Environment {
  const { database, password } = builder.texts;
  const { plain, secret }: Environment = { plain: {}, secret: {} };
  if (database !== 'none') secret['DATABASE_URL'] = databaseUrl(builder);
  if (password) secret['ADMIN_PASSWORD'] = builder.secret('-admin-password', password);
  for (const { name, value, isSecret } of chosenVariables(builder, 'environment')) {
    if (name === 'PORT' || Object.hasOwn(secret, name)) {
      const remedy = name === 'DATABASE_URL' ? ' To keep yours, choose "none" as the database.' : '';
      builder.notes.push(`Your variable ${name} is left out, because the recipe sets it.${remedy}`);
    } else if (isSecret && value !== '') {
      secret[name] = builder.secret(`-${name.toLowerCase().replaceAll('_', '-')}`, value);
    } else plain[name] = value;
  }
  return { plain, secret };
}

function addContainer(
  builder: RecipeBuilder,
  common: { port: number },
  { plain, secret }: Environment,
): void {
  const { image, containerPort, registryUser: username, registryPassword } = builder.texts;
  builder.service('', 'container', {
    image,
    ...(username && { registry: { username, password: builder.secret('-registry', registryPassword) } }),
    ...common,
    ...(containerPort && { network: 'bridge', containerPort: toPort(containerPort) }),
    environment: { PORT: containerPort || `${common.port}`, ...plain },
    secretEnvironment: secret,
  });
}

function addProgram(builder: RecipeBuilder, common: object, { plain, secret }: Environment): void {
  const { upload, url, sha256, packages, prepare } = builder.texts;
  builder.service('', 'app', {
    ...(upload ? { upload } : { ...(url && { url }), ...(sha256 && { sha256 }) }),
    ...(packages && { packages: words(packages) }),
    ...(prepare && { prepare: commandWords(prepare) }),
    ...common,
    environment: { ...secret, ...plain },
  });
}

/** A program or a container that gets its database as `DATABASE_URL`. */
export const application: Recipe = {
  id: 'application',
  title: 'Application with a database',
  description: 'Your program or image with replicated PostgreSQL, behind a load balancer with a certificate',
  name: 'app',
  suffixes: ['', '-db', '-lb'],
  needsNames: true,
  questions: (around, { name = 'app', nodes = 'all' } = {}) => [
    hostQuestion(around, nodes),
    ...sourceQuestions,
    ...programQuestions(name),
    databaseQuestion([
      ...serviceChoices(databaseServices(around), around, nodes),
      { value: 'none', label: 'None, or the one in my variables' },
    ]),
    voterQuestion,
    ...balancerQuestions(around, nodes),
    ...advancedQuestions.map((question) => ({ ...question, isAdvanced: true })),
  ],
  add(answers, around) {
    const builder = new RecipeBuilder(answers, around);
    const { source, command, healthPath, migration, safeRestore } = answers.texts;
    const [entrance, port] = [chooseEntrance(builder), builder.port(8081)];
    const common = {
      ...(command && { command: commandWords(command) }),
      port,
      ...(healthPath && { healthPath }),
      ...(safeRestore && { restore: 'safe' }),
    };
    (source === 'image' ? addContainer : addProgram)(builder, common, environmentOf(builder));
    if (migration) {
      const migrate = { command: commandWords(migration), beforeRollout: true };
      builder.set(['services', answers.name, 'tasks'], { migrate });
    }
    expose(builder, entrance, { port, ...(healthPath && { checkPath: healthPath }) });
    return builder.addition;
  },
};
