import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import {
  checkPorts,
  checkSpec,
  loadBlueprints,
  parseSpec,
  parseYaml,
  renderSpecFolder,
  specDirectory,
} from '@shoal/common';
import { installed, needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { root } from '../runner/repository.js';

const example = join(root, 'examples/environments');

test('both environments of the example are valid', async (t) => {
  const blueprints = await loadBlueprints([join(root, '.blueprints')]);
  const nodes = ['web-1', 'web-2', 'lb-1', 'lb-2'].map((name, n) => ({
    name,
    site: 'default',
    address: `10.0.0.${n + 1}`,
  }));
  for (const [cluster, services] of Object.entries({
    staging: ['lb', 'web', 'preview'],
    production: ['lb', 'web'],
  })) {
    const { spec: text, file } = await renderSpecFolder(specDirectory(example), cluster);
    const [spec, document] = [parseSpec(text, file), parseYaml(text, file)];
    t.strictSame([spec.cluster, Object.keys(spec.services)], [cluster, services]);
    t.strictSame(checkSpec(spec, blueprints, { nodes }, document), []);
    await checkPorts(spec, blueprints, nodes, document);
  }
});

test('actionlint accepts the workflow and its scripts', { skip: needs('actionlint') }, async (t) => {
  const { actionlint, shellcheck } = installed<{ actionlint: string; shellcheck: string }>('actionlint');
  const { status, stdout, stderr } = spawnSync(
    actionlint,
    ['-shellcheck', shellcheck, '.github/workflows/shoal.yml'],
    { cwd: example, encoding: 'utf8' },
  );
  t.strictSame({ status, stdout, stderr }, { status: 0, stdout: '', stderr: '' });
});
