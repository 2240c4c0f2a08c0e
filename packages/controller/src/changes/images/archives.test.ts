import { type ImageReference, parseImageReference, type StoredImage } from '@shoal/common';
import t, { type Test } from 'tap';
import { ImageArchives } from './archives.js';
import { listArchives } from './list-archives.js';

function stored(digit: string, architecture: string): StoredImage {
  const sha256 = digit.repeat(64);
  const sizes = { bytes: 5, unpackedBytes: 9 };
  return {
    name: 'docker.io/library/app:1',
    architecture,
    id: `sha256:${sha256}`,
    sha256,
    ...sizes,
    addedAt: 1,
  };
}
const [old, arm, newer] = [stored('1', 'amd64'), stored('2', 'arm64'), stored('3', 'amd64')];
const named = (name: string) => parseImageReference(name) as ImageReference;

function archivesOf(t: Test, ...images: StoredImage[]): ImageArchives {
  return new ImageArchives(
    t.testdir({ images: { 'shoal-images.json': JSON.stringify(images), [`${old.sha256}.tar`]: 'hello' } }),
  );
}

t.test('a name means its newest archive for each architecture, and an id any archive', async (t) => {
  const before = await archivesOf(t, old, arm).find(named('app:1'));
  const archives = archivesOf(t, old, arm, newer);
  const pin = await archives.find(named('app:1'));
  t.same(
    pin?.archives?.map(({ id }) => id),
    [newer.id, arm.id],
  );
  t.not(pin?.digest, before?.digest);
  t.match(await archives.find(named(`app@${old.id}`)), {
    digest: old.id,
    archives: [{ sha256: old.sha256 }],
  });
  t.equal(await archives.find(named('app:2')), undefined);
  t.equal(await new ImageArchives(t.testdir()).find(named('app:1')), undefined);
});

t.test('a replaced archive is still served, and nothing else is', async (t) => {
  const archives = archivesOf(t, old, newer);
  t.equal(String(await archives.part(old.sha256, 2)), 'llo');
  t.equal(String(await archives.part(old.sha256, 5)), '');
  t.equal(await archives.part(arm.sha256, 0), undefined);
  t.equal(await archives.part(`../images/${old.sha256}`, 0), undefined);
});

t.test('the list shows who needs each archive', async (t) => {
  const { images } = await listArchives({
    archives: archivesOf(t, old, arm, newer),
    revisions: {
      record: async (number) => ({
        number,
        images: { web: { app: { digest: '', archives: [number === 5 ? newer : old] } } },
      }),
    },
    rollouts: { current: [{ revision: 5 }] },
    targets: { revisions: () => new Set([3, 4, 5]) },
  });
  t.same(
    images.map(({ current, usedBy, revisions }) => [current, usedBy, revisions]),
    [
      [false, [], [3, 4]],
      [true, [], []],
      [true, ['web'], [5]],
    ],
  );
});
