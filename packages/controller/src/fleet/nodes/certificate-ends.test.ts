import { type NodeView, noticeText } from '@shoal/common';
import t from 'tap';
import { certificateNotices, firstEnds } from './certificate-ends.js';

const day = 24 * 3_600_000;
const now = Date.UTC(2026, 11, 1);

function node(name: string, ...ends: readonly [service: string, path: string, days: number][]): NodeView {
  const certificates = ends.map(([service, path, days]) => ({ service, path, expiresAt: now + days * day }));
  return { name, certificates } as unknown as NodeView;
}

t.test('certificates that expire soon give one notice with their nodes', async (t) => {
  const nodes = [
    node('a', ['web', '/srv/web.pem', 5.5], ['lb', '/srv/lb.pem', 60]),
    node('b', ['web', '/srv/web.pem', 5.5]),
    node('c', ['web', '/srv/old.pem', -1]),
    { name: 'd' } as unknown as NodeView,
  ];
  t.same(certificateNotices(nodes, now).map(noticeText), [
    'The certificate /srv/old.pem of service web has expired (on c)',
    'The certificate /srv/web.pem of service web expires in 5 d (on a, b)',
  ]);
  t.same(
    [...firstEnds(nodes)],
    [
      ['web', now - day],
      ['lb', now + 60 * day],
    ],
  );
});
