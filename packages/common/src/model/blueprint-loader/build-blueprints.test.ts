import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { formatProblems } from '../../base/errors/problems.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { renderTemplate } from '../template/render-template.js';
import { areBlueprintsBuilt } from './blueprint-directory.js';
import { buildBlueprints } from './build-blueprints.js';
import { loadBlueprints } from './load-blueprints.js';
import { blueprintHash, parseBlueprint } from './parse-blueprint.js';

type Fixture = Parameters<Test['testdir']>[0] & object;

const port = 'port: { type: integer, description: Port, default: 80 }\n';

/** A blueprint.yaml whose first parameter is in line 5. */
const definition = (parameters = `  ${port}`, steps = '') => `name: web
version: 1.0.0
description: A web server
parameters:
${parameters}variables: { program: /opt/web }
process: { unit: web.service }
steps:
${steps}  - { id: run, type: service }
`;

function folders(t: Test, sources: Fixture): [sources: string, output: string] {
  const directory = t.testdir({ sources });
  return [join(directory, 'sources'), join(directory, 'output')];
}

t.test('fragments are joined in place, with their indentation and texts', async (t) => {
  const step = '  - { id: conf, type: file, path: /etc/web.conf, template: web.conf.liquid }\n';
  const [sources, output] = folders(t, {
    shared: {
      'text.yaml': '#note Any text.\n<<name>>:\n  type: string\n\n  description: <<about>> for <<name>>\n',
      'end.liquid': 'end;\n',
    },
    web: {
      'blueprint.yaml': definition(
        `  #include shared/text.yaml name="title" about="$& text"\n  ${port}`,
        step,
      ),
      templates: { 'web.conf.liquid': '# Web\nserver {\n  #include fragments/listen.liquid\n}' },
      fragments: { 'listen.liquid': 'listen {{ params.port }};\n  #include shared/end.liquid\n' },
    },
  });
  await buildBlueprints(sources, output);
  const read = (path: string) => readFileSync(join(output, 'web', path), 'utf8');
  const title = '  title:\n    type: string\n\n    description: $& text for title\n';
  t.equal(read('blueprint.yaml'), definition(`${title}  ${port}`, step));
  t.equal(read('templates/web.conf.liquid'), '# Web\nserver {\n  listen {{ params.port }};\n    end;\n}');
  t.strictSame(readdirSync(join(output, 'web')), ['blueprint.yaml', 'templates']);
});

t.test('a program gets its steps, and reaches the host as it was written', async (t) => {
  const program = {
    'main.py': '#include <stdio.h>\nprint(f"{{{x}}}", "{% raw %} {%- endraw -%} {{%", {"a": {"b": 1}})\n',
    'kit_host.py': 'print({"a": 1})',
  };
  const [sources, output] = folders(t, {
    web: { 'blueprint.yaml': definition(undefined, '  #program main.py\n  #helper kit_host\n'), program },
  });
  await buildBlueprints(sources, output);
  const steps = (await loadBlueprints([output])).get('web')?.steps ?? [];
  t.match(steps, [
    { id: 'main-py', type: 'file', path: '{{ program }}/main.py', notify: 'restart' },
    { id: 'kit-host', path: '{{ program }}/kit_host.py', template: { text: program['kit_host.py'] } },
    { id: 'run' },
  ]);
  t.notOk(steps[1] && 'notify' in steps[1] && steps[1].notify, 'a helper restarts nothing');
  for (const [name, text] of Object.entries(program))
    t.equal(await renderTemplate(readFileSync(join(output, 'web/templates', name), 'utf8'), name, {}), text);
});

t.test('a released version must build to the same content', async (t) => {
  const texts = new Map([['blueprint.yaml', definition()]]);
  const released = `web@1.0.0 ${blueprintHash(await parseBlueprint({ place: 'web', texts }))}\n`;
  const [sources, output] = folders(t, {
    'released.txt': released,
    shared: { 'port.yaml': port },
    web: { 'blueprint.yaml': definition('  #include shared/port.yaml\n') },
  });
  await buildBlueprints(sources, output);
  t.equal(readFileSync(join(output, 'released.txt'), 'utf8'), released);
  writeFileSync(join(sources, 'shared/port.yaml'), port.replace('80', '81'));
  await t.rejects(buildBlueprints(sources, output), {
    message: /^web\/blueprint.yaml:1:1: version 1.0.0 is released, .*; raise its version$/,
  });
});

t.test('a build is stale after any change to its sources, until the next one', async (t) => {
  const [sources, output] = folders(t, {
    web: { 'blueprint.yaml': definition(), templates: { 'old.liquid': '' } },
  });
  const kit = join(sources, '../kit.liquid');
  const changes = {
    'no build': () => writeFileSync(kit, 'one'),
    'a new file': () => symlinkSync(kit, join(sources, 'web/templates/kit.liquid')),
    'a file behind a link': () => writeFileSync(kit, 'two'),
    'a deleted file': () => rmSync(join(sources, 'web/templates/old.liquid')),
  };
  for (const [name, change] of Object.entries(changes)) {
    change();
    t.notOk(areBlueprintsBuilt(sources, output), name);
    await buildBlueprints(sources, output);
    t.ok(areBlueprintsBuilt(sources, output), name);
  }
  t.strictSame(readdirSync(join(output, 'web/templates')), ['kit.liquid']);
  t.equal(readFileSync(join(output, 'web/templates/kit.liquid'), 'utf8'), 'two');
});

const including = (words: string, text = port): Fixture => ({
  shared: { 'port.yaml': text },
  web: { 'blueprint.yaml': definition(`  #include ${words}\n`) },
});
const copying = (steps: string, more: Fixture): Fixture => ({
  web: { 'blueprint.yaml': definition(undefined, steps), ...more },
});
const main = { 'main.py': '' };

const mistakes: Record<string, readonly [Fixture, RegExp]> = {
  'a missing fragment': [
    including('shared/prot.yaml'),
    /^web\/blueprint.yaml:5:1: fragment shared\/prot.yaml doesn't exist; did you mean "shared\/port.yaml"\?$/,
  ],
  "another blueprint's fragment": [including('../db/port.yaml'), /:5:1: expected shared\/FILE or fragments/],
  'a circle': [
    including('shared/port.yaml', '#include shared/port.yaml\n'),
    /^shared.*:1:1: .* includes itself$/,
  ],
  'no last line break': [including('shared/port.yaml', port.trim()), /must end with a line break$/],
  'a missing text': [including('shared/port.yaml', '<<name>>: {}\n'), /needs a text for <<name>>$/],
  'a surplus text': [including('shared/port.yaml name="x"'), /port.yaml has no <<name>>$/],
  'a key that is defined twice': [
    including('shared/port.yaml\n  #include shared/port.yaml', `#note The port.\n${port}`),
    /^shared\/port.yaml:2:1: in web: .*"port"/,
  ],
  'an undeclared parameter in a fragment': [
    copying('  - { id: conf, type: file, path: /etc/web.conf, template: a.liquid }\n', {
      templates: { 'a.liquid': 'one\ntwo\n    #include fragments/b.liquid\n' },
      fragments: { 'b.liquid': '{{ params.prot }}\n' },
    }),
    /^web\/fragments\/b.liquid:1:4: undefined variable params.prot/,
  ],
  'a misspelled directive': [
    copying('  #programm main.py\n', {}),
    /:9:1: expected #include, .* found #programm$/,
  ],
  'a missing program': [copying('  #program mian.py\n', { program: main }), /mian.py doesn't exist; did you/],
  'an unused program': [
    copying('', { program: main }),
    /^web\/program\/main.py:1:1: nothing uses .* #program/,
  ],
  'Python among the templates': [copying('', { templates: main }), /^web\/templates\/main.py.* in program\//],
  'one name for a program and a template': [
    copying('  #program run.sh\n', { program: { 'run.sh': '' }, templates: { 'run.sh': '' } }),
    /run.sh is also in templates\/$/,
  ],
  'an unused fragment': [
    copying('', { fragments: { 'a.liquid': '' } }),
    /nothing uses this file; .* #include/,
  ],
};

for (const [name, [fixture, expected]] of Object.entries(mistakes)) {
  t.test(`${name} is reported, and nothing is written`, async (t) => {
    const [sources, output] = folders(t, fixture);
    const thrown = await buildBlueprints(sources, output).catch((thrown) => thrown);
    t.match(formatProblems(ShoalError.from(thrown)), expected);
    t.notOk(existsSync(output));
  });
}
