import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type GitSourceView, type RolloutView, SerialQueue, type StatusView, sha256 } from '@shoal/common';
import { fingerprintOf } from '../../machine/ssh.js';
import type { Application, Finding } from './history.js';
import { type Desired, specText } from './spec.js';
import type { Testbed } from './testbed.js';

const programs = join(import.meta.dirname, '../../../../lab/subjects/soak');
const commandMs = 600_000;

/** Works with the `shoal` command and Git, and never on a node. Its methods throw when a command fails. */
export class Operator {
  readonly desired: Desired;
  /** Commands that ended with an unexpected error, or reported something untrue. */
  readonly findings: Finding[] = [];
  /** The blog's last good release. The spec doesn't name it. */
  blogRelease = '';
  readonly #testbed: Testbed;
  readonly #log: (text: string) => void;
  readonly #pushes = new SerialQueue();
  #isFollowing = false;
  #serial = 0;

  constructor(testbed: Testbed, log: (text: string) => void) {
    const release = { name: '', sha256: '' };
    this.desired = { release, hasExtra: false, login: 'shop', maxConnections: 100 };
    this.#testbed = testbed;
    this.#log = log;
  }

  /** A number that wasn't used before. */
  next(): number {
    return ++this.#serial;
  }

  /** Runs `shoal COMMAND` in a shell on the controller's host, and returns its output. */
  async shoal(command: string, input = ''): Promise<string> {
    this.#log(`$ shoal ${command}`);
    const options = { check: false, input, timeoutMs: commandMs };
    const { code, stdout, stderr } = await this.#testbed.cluster.controller.exec(
      `env -u SHOAL_VERBOSE shoal ${command}`,
      options,
    );
    if (code === 0) return stdout;
    const text = `shoal ${command}: exit ${code}: ${`${stderr}${stdout}`.replace(/\s+/g, ' ').slice(-400)}`;
    if (code === 1) this.findings.push({ check: 'crash', text });
    throw new Error(text);
  }

  async status(): Promise<StatusView> {
    const { code, stdout } = await this.#testbed.cluster.shoal(['status', '--json'], { check: false });
    if (code !== 0) throw new Error(`shoal status: exit ${code}`);
    return JSON.parse(stdout);
  }

  /** The latest rollouts, newest first. */
  rollouts(): Promise<RolloutView[]> {
    return this.#testbed.cluster.ask('rollout', 'ls');
  }

  /** Publishes a version of the application, and makes it the desired one. `shop.py` has the kinds. */
  async publish(kind: string): Promise<void> {
    const { name, text } = this.#build('shop', kind);
    await this.#testbed.cluster.lab.host('forge').write(`/srv/${name}`, text);
    this.desired.release = { name, sha256: sha256(text) };
  }

  /** Uploads a good version, and rolls it out: by `shoal deploy`, or as a pipeline does while the cluster follows Git. */
  async deployBuild(): Promise<void> {
    const { name, text } = this.#build('shop', 'good');
    await this.#testbed.cluster.controller.write(`/root/${name}`, text);
    // Other operations apply the desired state meanwhile, so it must only name an upload that exists.
    const upload = (await this.shoal(`upload add shop /root/${name}`)).trim();
    this.desired.release = { name, sha256: sha256(text), upload };
    if (this.#isFollowing) await this.deploy();
    else await this.shoal(`deploy shop /root/${name} --spec - --yes`, this.#spec());
  }

  /** Builds a version of the blog, and returns its path. */
  async buildBlog(kind: 'good' | 'broken'): Promise<string> {
    const { name, text } = this.#build('blog', kind);
    await this.#testbed.cluster.controller.write(`/root/${name}`, text);
    if (kind === 'good') this.blogRelease = name;
    return `/root/${name}`;
  }

  /** Rolls the desired state out: through Git while the cluster follows it. */
  async deploy(): Promise<void> {
    if (!this.#isFollowing) return void (await this.shoal('apply - --yes', this.#spec()));
    await this.#push();
    await this.shoal('git sync');
    for (const end = Date.now() + commandMs; Date.now() < end; await delay(3000)) {
      const head = await this.#testbed.git.run('git rev-parse origin/main');
      const { git } = await this.status();
      if (git === undefined) break;
      if (git.running?.commit.id === head) return;
      if (git.waiting?.commit.id === head && git.waiting.reason !== 'busy') throw new Error(git.waiting.text);
    }
    throw new Error("the commit wasn't rolled out");
  }

  /** Gives a secret a new value. */
  async setSecret(name: string): Promise<void> {
    await this.shoal(`secret set ${name}`, `a-new-value-${this.next()}`);
  }

  async follow(): Promise<void> {
    const forge = this.#testbed.cluster.lab.host('forge');
    await this.#push();
    const source = await this.shoal(
      `git follow git@forge:ops/cluster.git --json --host-key ${await fingerprintOf(forge)}`,
    );
    this.#isFollowing = true;
    await forge.exec('cat >> /home/git/.ssh/authorized_keys', {
      input: `${(JSON.parse(source) as GitSourceView).deployKey}\n`,
    });
  }

  async unfollow(): Promise<void> {
    this.#isFollowing = false;
    await this.shoal('git unfollow');
  }

  #push(): Promise<void> {
    const { git } = this.#testbed;
    return this.#pushes.run(async () => {
      await git.write({ 'cluster.yaml': this.#spec() });
      await git.run('git add -A; git commit -q --allow-empty -m Deploy; git push -q origin main');
    });
  }

  #build(application: Application, kind: string): { name: string; text: string } {
    const name = `${kind}-${this.next()}`;
    return {
      name,
      text: readFileSync(join(programs, `${application}.py`), 'utf8').replace('@RELEASE@', name),
    };
  }

  #spec(): string {
    return specText(this.desired, this.#testbed.address);
  }
}
