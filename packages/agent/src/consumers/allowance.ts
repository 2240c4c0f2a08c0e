/**
 * The rate that a node may admit of a cluster's limit, given what clients ask of the other nodes; all in requests a
 * second. Nodes that need less than an equal share leave the rest to the others (max-min fairness). It depends on
 * demand and not on what was admitted, so the nodes' answers can't swing.
 */
export function allowance(limit: number, others: readonly number[]): number {
  let [left, nodes] = [limit, others.length + 1];
  for (const demand of others.toSorted((a, b) => a - b)) {
    if (demand >= left / nodes) break;
    left -= demand;
    nodes -= 1;
  }
  return left / nodes;
}
