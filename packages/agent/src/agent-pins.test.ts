import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { Agent } from './agent.js';
import { createConverger } from './converge/create-converger.js';
import { readAgentConfig } from './host/config.js';

const host = `${await ownNetwork('127.50')}.1`;

/** Answers with its version and its secret. */
const program = `
require('node:http').createServer((request, response) => {
  response.end([process.argv[2], process.env.WORD].join(' '));
}).listen(8080, '${host}');`;

const builtin = (version: string) => ({
  web: {
    'blueprint.yaml': `name: web
version: ${version}
description: answers with its version
parameters: { word: { type: string, description: a secret, secret: true } }
steps: [{ id: run, type: service }]
process:
  command: ["{{ nodeBinary }}", "${t.testdirName}/web.cjs", "${version}"]
  environment: { WORD: "{{ params.word }}" }
health: { url: "http://${host}:8080/", interval: 50ms, healthyFor: 50ms }
`,
  },
});
const specOf = (blueprint: string): string =>
  `cluster: local\nservices:\n  web: { blueprint: ${blueprint}, nodes: all, params: { word: { secret: word } } }\n`;

let agent: Agent | undefined;
t.teardown(() => agent?.stop());
const directory = t.testdir({
  old: builtin('1.0.0'),
  new: builtin('1.1.0'),
  'web.cjs': program,
  'agent.yaml': '{}',
  'local.yaml': specOf('web@1.0.0'),
  'secrets.yaml': 'word: sesame\n',
});
await chmod(join(directory, 'secrets.yaml'), 0o600);

/** Starts the agent with the built-in blueprints of a release. */
async function start(release: 'old' | 'new'): Promise<Agent> {
  process.env['SHOAL_BLUEPRINTS'] = join(directory, release);
  const config = await readAgentConfig({
    configFile: join(directory, 'agent.yaml'),
    flags: {
      dataDir: join(directory, 'data'),
      supervisor: 'process',
      'standalone.spec': join(directory, 'local.yaml'),
      'standalone.secrets': join(directory, 'secrets.yaml'),
      'gossip.listen': `${host}:0`,
      'metrics.listen': `${host}:9899`,
    },
  });
  const logger = createLogger({ name: 'agent', level: 'silent' });
  agent = await Agent.start(config, { logger, createConverger });
  return agent;
}

const answer = (): Promise<string> =>
  fetch(`http://${host}:8080/`, { headers: { connection: 'close' } }).then(
    (response) => response.text(),
    () => '',
  );
const serves = (version: string) =>
  until(`web ${version}`, async () => {
    const health = await fetch(`http://${host}:9899/health/web`, { headers: { connection: 'close' } });
    return (await health.text()) === 'ok\n' && (await answer()) === `${version} sesame`;
  });

t.test(
  "a standalone host keeps running a pinned version that isn't shipped, and names the pin",
  async (t) => {
    const first = await start('old');
    await serves('1.0.0');
    await until('the manifest to be applied', () => first.status().report.runningHash);
    await first.stop();
    t.equal(await answer(), '', 'as after a reboot, the agent has to start the service');

    const upgraded = await start('new');
    await serves('1.0.0');
    await until('the problem', () => upgraded.status().problems.length > 0);
    t.match(upgraded.status().problems, [
      /services keep running unchanged: .*local.yaml:3:21: .* has no version 1.0.0 here; available: 1.1.0. Remove "@1.0.0"/,
    ]);

    await writeFile(join(directory, 'local.yaml'), specOf('web'));
    await serves('1.1.0');
    t.strictSame(upgraded.status().problems, []);
  },
);
