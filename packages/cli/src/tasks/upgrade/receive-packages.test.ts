import { closeSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSigningKey, readStagedPackages } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { buildDeb } from '../packages/debs.test.support.js';
import { receivePackages } from './receive-packages.js';
import { signPackages } from './sign-packages.js';

const skip = needs('dpkg');
const [ours, theirs] = [createSigningKey(), createSigningKey()];
const root = t.testdir({ ours: ours.privateKeyPem, theirs: theirs.privateKeyPem });

interface Sent {
  readonly name: string;
  readonly bytes: number;
  readonly signature: string;
  readonly content: Buffer;
}

async function signed(name: string, version: string, key = 'ours'): Promise<Sent> {
  const file = buildDeb(root, name, version);
  await signPackages([file], [join(root, key)]);
  const content = readFileSync(file);
  return {
    name: `${name}.deb`,
    bytes: content.length,
    signature: readFileSync(`${file}.sig`, 'utf8'),
    content,
  };
}

function receive(staged: string, packages: readonly Sent[], trusted = [ours.publicKeyPem]): Promise<unknown> {
  const list = Buffer.from(JSON.stringify(packages.map(({ content: _content, ...upload }) => upload)));
  writeFileSync(join(root, 'request'), Buffer.concat([list, ...packages.map(({ content }) => content)]));
  const fd = openSync(join(root, 'request'), 'r');
  return receivePackages(fd, list.length, staged, { trusted, version: '1.5.0' }).finally(() => closeSync(fd));
}

t.test('signed packages are staged under their signed names', { skip }, async (t) => {
  const staged = join(root, 'accepting');
  const agent = { ...(await signed('shoal-agent', '2.0.0~rc.1')), name: '../../ü (1).deb' };
  await receive(staged, [await signed('shoal', '2.0.0~rc.1'), agent]);
  t.same(readdirSync(staged), [
    'index.json',
    'shoal-agent_2.0.0~rc.1_amd64.deb',
    'shoal_2.0.0~rc.1_amd64.deb',
  ]);
  t.ok(readFileSync(join(staged, 'shoal-agent_2.0.0~rc.1_amd64.deb')).equals(agent.content));
  t.equal(statSync(staged).mode & 0o777, 0o755);
  t.same(
    (await readStagedPackages(staged))[1]?.signature,
    JSON.parse(agent.signature),
    'agents get the signature',
  );
});

t.test('if one package is refused, nothing changes', { skip }, async (t) => {
  const staged = join(root, 'refusing');
  const before = await receive(staged, [await signed('shoal', '1.5.0')]);
  const [good, agent] = [await signed('shoal', '2.0.0'), await signed('shoal-agent', '2.0.0')];
  const changed = /shoal-agent.deb was changed after it was signed/;
  const cases: readonly (readonly [Sent, RegExp])[] = [
    [await signed('shoal-agent', '2.0.0', 'theirs'), /no valid signature from a key that this host trusts/],
    [{ ...agent, signature: agent.signature.replace('2.0.0', '3.0.0') }, /no valid signature/],
    [{ ...agent, signature: good.signature }, changed],
    // If dpkg had seen these two, it would have called them damaged.
    [{ ...agent, content: Buffer.alloc(agent.bytes) }, changed],
    [{ ...agent, content: agent.content.subarray(0, 500) }, changed],
    [{ ...agent, signature: '' }, /shoal-agent.deb.sig isn't a signature/],
    [{ ...agent, bytes: 0 }, /is empty/],
    [{ ...agent, bytes: 2 ** 30 + 1 }, /larger than 1 GiB/],
    [await signed('shoal-agent', '1.5.0~rc.1'), /1.5.0-rc.1, which is older than the installed 1.5.0/],
    [await signed('shoal-agent', '3.0.0'), /different versions/],
  ];
  for (const [bad, message] of cases) await t.rejects(receive(staged, [good, bad]), message);
  await t.rejects(receive(staged, [good], []), /trusts no signing key/);
  await t.rejects(receive(staged, []), /No packages were sent/);
  t.same(await readStagedPackages(staged), before);
  t.same(readdirSync(staged), ['index.json', 'shoal_1.5.0_amd64.deb']);
});
