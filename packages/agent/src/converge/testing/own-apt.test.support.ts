import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type RunCommand, runCommand } from '../../host/command.js';

/** The real apt and dpkg, with a root directory and a repository of their own. The package lists start empty. */
export class OwnApt {
  readonly root: string;
  readonly repository: string;
  /** How often `apt-get update` ran. */
  updates = 0;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.root = join(directory, 'root');
    this.repository = join(directory, 'repository');
    const folders = ['lib/dpkg/updates', 'lib/apt/lists/partial', 'cache/apt/archives/partial', 'log/apt'];
    for (const folder of folders) mkdirSync(join(this.root, 'var', folder), { recursive: true });
    this.write('var/lib/dpkg/status', '');
    this.write('etc/apt/preferences.d/pins', '');
    this.write('etc/apt/sources.list.d/own.list', `deb [trusted=yes] copy:${this.repository} ./\n`);
    this.write(
      'etc/apt/apt.conf.d/own',
      `Dir "${this.root}"; APT::Sandbox::User "root";
       DPkg::Options { "--root=${this.root}"; "--force-not-root"; "--log=/dev/null"; };`,
    );
    mkdirSync(this.repository);
    writeFileSync(join(this.repository, 'Packages'), '');
  }

  readonly run: RunCommand = (command, options) => {
    if (command[0] === 'apt-get' && command.includes('update')) this.updates++;
    const environment = {
      ...options.environment,
      APT_CONFIG: join(this.root, 'etc/apt/apt.conf.d/own'),
      DPKG_ADMINDIR: join(this.root, 'var/lib/dpkg'),
    };
    return runCommand(command, { ...options, environment });
  };

  /** Writes a file below the root directory. */
  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.root, path)), { recursive: true });
    writeFileSync(join(this.root, path), text);
  }

  /** Adds a package to the repository. `fields`: more lines for its control file. */
  publish(name: string, version: string, fields = ''): void {
    const { control, file } = this.#build(name, version, fields);
    const bytes = readFileSync(join(this.repository, file));
    const sum = createHash('sha256').update(bytes).digest('hex');
    const entry = `${control}Filename: ./${file}\nSize: ${bytes.length}\nSHA256: ${sum}\n\n`;
    appendFileSync(join(this.repository, 'Packages'), entry);
  }

  /** Installs a package that isn't in the repository's list. */
  async install(name: string, version: string, fields = ''): Promise<void> {
    await this.output('apt-get', 'install', join(this.repository, this.#build(name, version, fields).file));
  }

  /** `name=version` of each installed package. */
  installed(): Promise<readonly string[]> {
    return this.output('dpkg-query', '--show', `--showformat=\${Package}=\${Version}\\n`);
  }

  /** Runs a command that must succeed. */
  async output(...command: string[]): Promise<readonly string[]> {
    const { code, lines } = await this.run(command, { timeoutMs: 60_000 });
    if (code !== 0) throw new Error(lines.join('\n'));
    return lines;
  }

  #build(name: string, version: string, fields: string): { control: string; file: string } {
    const control = `Package: ${name}\nVersion: ${version}\nArchitecture: all\nMaintainer: Shoal\nDescription: test\n${fields}`;
    const tree = join(this.#directory, 'build');
    mkdirSync(join(tree, 'DEBIAN'), { recursive: true, mode: 0o755 });
    writeFileSync(join(tree, 'DEBIAN/control'), control);
    const file = `${name}_${version.replace(':', '_')}.deb`;
    execFileSync('dpkg-deb', ['-Znone', '--root-owner-group', '--build', tree, join(this.repository, file)]);
    return { control, file };
  }
}
