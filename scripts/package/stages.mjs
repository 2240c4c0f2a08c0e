// What goes where in each package. Each stage fills a directory tree and returns it with the package's name.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bundle } from './bundle.mjs';
import { manPages } from './man-pages.mjs';
import { copyModule } from './native.mjs';
import { packagedNode, packagedVersion, stripSymbols } from './node-runtime.mjs';
import { consoleLibraries, notices } from './notices.mjs';
import { addStarter, controllerHelpers } from './program.mjs';
import { copyPublicProto } from './proto.mjs';
import { root, sourceDate } from './repository.mjs';
import { sbom } from './sbom.mjs';

const library = 'usr/lib/shoal';

/** `shoal`: the command, the Node.js runtime for all of Shoal, the list of trusted license keys, the built-in blueprints. */
export async function stageCommand({ directory, version, licenseKeys }) {
  const { tree, put, copy, describe } = emptyTree(directory, 'shoal', version);
  const runtime = packagedNode();
  const node = join(runtime, 'bin/node');
  copy(node, `${library}/node`, 0o755);
  stripSymbols(join(tree, library, 'node'));
  put('usr/bin/shoal', readFileSync(join(root, 'deploy/debian/shoal/shoal.sh')), 0o755);
  const inside = await bundle({
    entry: 'packages/cli/dist/main.js',
    version,
    outfile: join(tree, library, 'shoal-program.cjs'),
    separate: { '@shoal/agent': 'shoal-agent', '@shoal/controller': 'shoal-controller' },
  });
  // Beside the bundles: the controller's reads it there as well.
  put(`${library}/trusted-license-keys.json`, licenseKeys);
  copy(join(root, 'deploy/debian/shoal/upgrade.sh'), `${library}/upgrade.sh`);
  const { keepPackageScript } = await import(
    join(root, 'packages/agent/dist/converge/steps/keep-package.js')
  );
  put(`${library}/keep-package.sh`, keepPackageScript);
  addStarter(join(tree, library), node);
  cpSync(join(root, '.blueprints'), join(tree, 'usr/share/shoal/blueprints'), { recursive: true });
  copyPublicProto(join(tree, 'usr/share/shoal/proto'));
  const completion = bashCompletion(node, join(tree, library, 'shoal.cjs'));
  if (completion !== undefined) put('usr/share/bash-completion/completions/shoal', completion);
  describe(inside, runtime);
  for (const [file, page] of Object.entries(manPages(version)))
    put(`usr/share/man/man1/${file}.gz`, compressed(page));
  cpSync(join(root, 'docs'), join(tree, 'usr/share/doc/shoal/docs'), { recursive: true });
  for (const file of ['README.md', 'CHANGELOG.md', 'SECURITY.md'])
    copy(join(root, file), `usr/share/doc/shoal/${file}`);
  put('usr/share/doc/shoal/examples/cluster.yaml', readFileSync(join(root, 'deploy/examples/cluster.yaml')));
  for (const example of ['examples/environments', 'examples/identity-cluster', 'examples/miniflux'])
    cpSync(join(root, example), join(tree, 'usr/share/doc/shoal', example), { recursive: true });
  return { name: 'shoal', tree };
}

/** `shoal-agent`: the agent's bundle and unit; the state directory holds the node's identity. */
export async function stageAgent({ directory, version }) {
  const { tree, put, describe, unit, stateDirectory } = emptyTree(directory, 'shoal-agent', version);
  const inside = await bundle({
    entry: 'packages/cli/dist/agent-main.js',
    version,
    outfile: join(tree, library, 'agent.cjs'),
  });
  unit('shoal-agent.service');
  unit('shoal-trim-logs.service');
  unit('shoal-trim-logs.timer');
  const restoreHosts = readFileSync(join(root, 'deploy/systemd/shoal-hosts.conf'));
  // cloud-init 24.3 renamed its unit.
  for (const name of ['cloud-init', 'cloud-init-network'])
    put(`usr/lib/systemd/system/${name}.service.d/shoal-hosts.conf`, restoreHosts);
  // Holds a join token, once the operator has put one in.
  put('etc/shoal/agent.yaml', readFileSync(join(root, 'deploy/config/agent.yaml')), 0o600);
  stateDirectory('var/lib/shoal/agent');
  describe(inside);
  return { name: 'shoal-agent', tree };
}

/**
 * `shoal-controller`: the controller's bundle, its store's compiled module beside it, the console's files. Its state
 * directory belongs to a user that the package doesn't know by number: postinst makes it. It carries the package files in
 * `built`, for new hosts.
 */
export async function stageController({ directory, version, built }) {
  const { tree, put, copy, describe, unit } = emptyTree(directory, 'shoal-controller', version);
  const inside = await bundle({
    entry: 'packages/controller/dist/index.js',
    version,
    outfile: join(tree, library, 'controller.cjs'),
    external: ['lmdb'],
  });
  for (const { entry, outfile } of controllerHelpers) {
    inside.push(...(await bundle({ entry, outfile: join(tree, library, outfile) })));
  }
  const native = copyModule('lmdb', join(tree, library));
  const console = join(root, 'packages/console/dist');
  if (!existsSync(join(console, 'index.html')))
    throw new Error('the console is not built: packages/console/dist');
  cpSync(console, join(tree, 'usr/share/shoal/console'), { recursive: true });
  for (const file of built) copy(file, `usr/share/shoal/packages/${basename(file)}`);
  copy(join(root, 'deploy/debian/shoal-controller/pack-libraries.sh'), `${library}/pack-libraries.sh`);
  unit('shoal-controller.service');
  unit('shoal-upgrade.socket');
  unit('shoal-upgrade@.service');
  put('etc/shoal/controller.yaml', readFileSync(join(root, 'deploy/config/controller.yaml')), 0o640);
  const examples = join(tree, 'usr/share/doc/shoal-controller/examples');
  for (const name of ['prometheus', 'grafana'])
    cpSync(join(root, 'deploy', name), join(examples, name), { recursive: true });
  describe([...inside, ...native, ...consoleLibraries()]);
  return { name: 'shoal-controller', tree };
}

function emptyTree(directory, name, version) {
  const tree = join(directory, name);
  const make = (path, mode = 0o755) => mkdirSync(join(tree, path), { recursive: true, mode });
  const put = (path, content, mode = 0o644) => {
    make(dirname(path));
    writeFileSync(join(tree, path), content, { mode });
  };
  const copy = (from, path, mode) => put(path, readFileSync(from), mode);
  const unit = (file) => copy(join(root, 'deploy/systemd', file), `usr/lib/systemd/system/${file}`, 0o644);
  const stateDirectory = (path) => {
    make(dirname(path));
    make(path, 0o700);
  };
  /** Writes what the package says about itself. `directories`: of its npm packages. `runtime`: of its Node.js. */
  const describe = (directories, runtime) => {
    const doc = `usr/share/doc/${name}`;
    copy(join(root, 'deploy/debian/copyright'), `${doc}/copyright`);
    put(`${doc}/LICENSES`, notices(directories, runtime));
    put(`${doc}/sbom.cdx.json`, sbom({ name, version, directories, node: runtime && packagedVersion }));
    put(`${doc}/changelog.gz`, compressed(changelog(name, version)));
  };
  return { tree, put, copy, describe, unit, stateDirectory };
}

const compressed = (text) => gzipSync(text, { level: 9 });

function changelog(name, version) {
  const date = new Date(sourceDate() * 1000).toUTCString().replace('GMT', '+0000');
  const entry = '  * See /usr/share/doc/shoal/CHANGELOG.md.';
  return `${name} (${version}) unstable; urgency=medium\n\n${entry}\n\n -- Shoal maintainers <maintainers@shoal.invalid>  ${date}\n`;
}

/** The completion script that the bundled command prints for bash. */
function bashCompletion(node, file) {
  const { status, stdout, stderr } = spawnSync(node, [file, 'completion', 'bash'], {
    encoding: 'utf8',
  });
  if (status === 0 && stdout !== '') return stdout;
  console.warn(
    `warning: no shell completion: "shoal completion bash" said ${(stderr || stdout || 'nothing').trim()}`,
  );
  return undefined;
}
