import { type EdgeLabel, Graph, type GraphLabel, layout, type NodeLabel, type Point } from '@dagrejs/dagre';
import { compareNames } from '../../data/lib/names.js';
import { linkId } from './grouping.js';

/** In pixels. */
export interface Size {
  readonly width: number;
  readonly height: number;
}

/** All that the layout depends on. It has no figures, so they can't move anything. */
export interface Shape {
  readonly cards: readonly (Size & { readonly id: string })[];
  readonly links: readonly { readonly from: string; readonly to: string; readonly hasLabel: boolean }[];
  /** Accepts more crossings. The search for fewer can turn the map upside down when a card leaves its group. */
  readonly keepsOrder: boolean;
}

/** The SVG paths of a link, and the center of its label. */
export interface Curve {
  readonly line: string;
  readonly arrow: string;
  readonly label: Point;
}

/** Where everything is. */
export interface Layout extends Size {
  /** By card, with the position of its center. */
  readonly boxes: ReadonlyMap<string, Box>;
  /** By `linkId`. */
  readonly curves: ReadonlyMap<string, Curve>;
}

export type Box = Size & Point;

const labelSize = { width: 92, height: 32 };
const gap = 18;
const unlinkedPerRow = 5;

/** Lays linked cards out from left to right, and the others in rows below them. */
export function layOut({ cards, links, keepsOrder }: Shape): Layout {
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({ rankdir: 'LR', nodesep: gap, edgesep: 6, ranksep: 56, marginx: gap, marginy: gap });
  const linked = new Set(links.flatMap(({ from, to }) => [from, to]));
  // Dagre begins with a depth-first walk in this order. It starts where clients do, so that cycles turn back last.
  const sorted = links.toSorted((a, b) => compareNames(a.to, b.to) || compareNames(a.from, b.from));
  const targets = new Set(links.map(({ to }) => to));
  for (const { from } of sorted) if (!targets.has(from)) graph.setNode(from);
  for (const { from, to, hasLabel } of sorted) {
    graph.setEdge(from, to, hasLabel ? { ...labelSize, labelpos: 'c' } : { width: 24, labelpos: 'c' });
  }
  for (const { id, ...size } of cards) if (linked.has(id)) graph.setNode(id, size);
  if (links.length > 0) layout(graph, { disableOptimalOrderHeuristic: keepsOrder });
  const boxOf = (id: string): Box => ({ x: 0, y: 0, ...graph.node(id) });
  const boxes = new Map([...linked].map((id) => [id, boxOf(id)]));
  const curves = new Map(
    links.map((link) => [
      linkId(link),
      curve(boxOf(link.from), boxOf(link.to), graph.edge(link.from, link.to)),
    ]),
  );
  let { width = 0, height = gap } = graph.graph();
  let [left, top] = [gap, height];
  for (const [index, card] of cards.filter(({ id }) => !linked.has(id)).entries()) {
    if (index % unlinkedPerRow === 0) [left, top] = [gap, height];
    boxes.set(card.id, { ...card, x: left + card.width / 2, y: top + card.height / 2 });
    left += card.width + gap;
    width = Math.max(width, left);
    height = Math.max(height, top + card.height + gap);
  }
  return { width, height, boxes, curves };
}

/** Leaves and enters cards at their sides. In a cycle, one link runs from right to left, below the others. */
function curve(from: Box, to: Box, { points = [], x = 0, y = 0 }: EdgeLabel): Curve {
  const direction = Math.sign(to.x - from.x);
  const shift = direction < 0 ? 12 : 0;
  const start = { x: from.x + (direction * from.width) / 2, y: from.y + shift };
  const end = { x: to.x - direction * (to.width / 2 + 7), y: to.y + shift };
  // Every second point is in a column of cards. The line is level there and at its label, so that it crosses neither.
  const stops = points.slice(1, -1).flatMap((point, index) => {
    const isBetween = index % 2 === 0;
    if (isBetween && point.x !== x) return points.length > 3 ? [point] : [];
    const reach = (direction * (isBetween ? labelSize.width - 12 : to.width)) / 2;
    return [-reach, reach].map((offset) => ({ x: point.x + offset, y: point.y }));
  });
  const segments = [...stops, end].map((point, index) => {
    const previous = stops[index - 1] ?? start;
    const middle = (previous.x + point.x) / 2;
    return `C${middle} ${previous.y} ${middle} ${point.y} ${point.x} ${point.y}`;
  });
  return {
    line: `M${start.x} ${start.y}${segments.join('')}`,
    arrow: `M${end.x} ${end.y - 4.5}v9l${direction * 7} -4.5z`,
    label: { x, y },
  };
}
