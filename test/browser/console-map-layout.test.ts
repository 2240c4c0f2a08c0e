import type { TopologyEdge, TopologyVertex, TopologyView } from '@shoal/common';
import { test } from 'tap';
import { loadLogic } from './console-logic.js';
import { hugeMap, MadeUpMap, smallMap } from './made-up-map.js';

interface Grouped {
  readonly cards: readonly { id: string; members: readonly TopologyVertex[]; fault?: object }[];
  readonly links: readonly TopologyEdge[];
}

interface Logic {
  groupMap(view: TopologyView): Grouped;
  select(view: TopologyView, filter: object): { map: Grouped; rows: readonly TopologyVertex[] };
  layOut(shape: object): { boxes: ReadonlyMap<string, { x: number; y: number }> };
}

const logic = await loadLogic<Logic>(
  ['grouping', 'selection', 'layout'].map((name) => `observe/map/${name}`),
);
const size = { width: 188, height: 70 };

function boxesOf(made: MadeUpMap): ReturnType<Logic['layOut']>['boxes'] {
  const { cards, links } = logic.groupMap(made.view());
  return logic.layOut({ cards: cards.map(({ id }) => ({ id, ...size })), links }).boxes;
}

test('groups keep every vertex and every request', async (t) => {
  const view = hugeMap().view();
  const { cards, links } = logic.groupMap(view);
  const requests = (edges: readonly TopologyEdge[]) =>
    edges.reduce((sum, { traffic }) => sum + (traffic?.requests ?? 0), 0);
  t.equal(cards.length, 11);
  t.equal(cards.flatMap(({ members }) => members).length, view.vertices.length);
  t.equal(requests(links), requests(view.edges));
});

test('causes and symptoms never share a card with anything else', async (t) => {
  const made = hugeMap();
  for (let app = 40; app > 0; app -= 1)
    made.fault(`app-${app}`, `node-${app * 5}`, 'fails', [`app-${app + 40}`]);
  const { cards } = logic.groupMap(made.view());
  t.ok(cards.every(({ members }) => new Set(members.map(({ health }) => health)).size === 1));
  t.same(
    cards
      .filter(({ fault }) => fault)
      .map(({ members }) => (members.length > 1 ? members.length : members[0]?.name)),
    [37, 'app-38', 'app-39', 'app-40'],
    'the most severe ones have their own',
  );
});

test('a service in a rollout leaves its group', async (t) => {
  const { cards } = logic.groupMap(hugeMap().instance('app-9', 'node-45', { rollout: 'offered' }).view());
  t.equal(cards.find(({ id }) => id === 'service:app-9')?.members.length, 1);
});

test('a search finds nodes, and a group that is gone is ignored', async (t) => {
  const { rows } = logic.select(smallMap().view(), { search: 'gw-7', groups: ['service:gone'] });
  t.same(
    rows.map(({ name }) => name),
    ['shop'],
  );
});

test('an international host name is found as it is typed', async (t) => {
  const view = smallMap().host('xn--bcher-kva.example', 'edge', 'shop', 1).view();
  t.equal(logic.select(view, { search: 'Bücher.example ', groups: [] }).rows.length, 1);
});

test('cards never overlap, with cycles and without links', async (t) => {
  const unlinked = new MadeUpMap();
  for (const name of 'abcdefg') unlinked.service(name, 'service', 'app', ['n']);
  for (const made of [hugeMap(), smallMap().link('db', 'edge').link('db', 'db'), unlinked]) {
    const boxes = [...boxesOf(made).values()];
    t.ok(
      boxes.every((a) =>
        boxes.every(
          (b) => a === b || Math.abs(a.x - b.x) >= size.width || Math.abs(a.y - b.y) >= size.height,
        ),
      ),
    );
  }
});

test('a service that calls its own balancer stays behind it', async (t) => {
  const boxes = boxesOf(smallMap().link('auth', 'edge'));
  t.ok(Number(boxes.get('service:auth')?.x) > Number(boxes.get('service:edge')?.x));
});
