import t from 'tap';
import { blueprintFilesOf } from './blueprint-files.js';
import { lintBlueprint } from './lint-blueprint.js';

const good = `name: web
version: 1.0.0
description: A web server
parameters:
  tag: { type: string, description: Tag, default: "1" }
steps: [{ id: run, type: service }]
process: { container: { image: "web:{{ params.tag }}", healthCommand: [check] } }
logs: [{ source: out, container: stdout }]
`;

async function findings(before: string | RegExp, after: string): Promise<string> {
  const files = blueprintFilesOf({ 'blueprint.yaml': good.replace(before, after) }, 'web');
  return (await lintBlueprint(files)).findings.map(({ message }) => message).join('\n');
}

t.test('lint finds mistakes in the use of a container', async (t) => {
  t.equal(await findings('', ''), '');
  t.match(await findings('params.tag', 'node.site'), /image can only use params.*found node.site/);
  t.match(await findings('image:', 'registry: "{{ facts | json }}", image:'), /registry can only use params/);
  t.match(
    await findings(/(default: "1")(.*)check/s, '$1, secret: true$2"{{ params.tag }}"'),
    /nodes will refuse it/,
  );
  t.match(await findings('healthCommand', 'healthComand'), /did you mean "healthCommand"/);
  t.match(await findings('process: {', 'process: { unit: a.service,'), /process.unit can't be combined/);
  t.match(await findings('{ id: run, type: service }', ''), /needs a last step of type "service"/);
  t.match(await findings(/process.*/, 'process: {}'), /"out": the blueprint has no process.container/);
});
