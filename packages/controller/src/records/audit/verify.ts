import { type AuditCheck, type AuditProblem, ShoalError } from '@shoal/common';
import type { Chain } from './chain.js';
import { auditPages, keyOf, type StoredEntry, sequenceOf } from './entries.js';
import { type ChainState, type Finding, type Lane, laneOf, lanes, linkTo, numberIn } from './links.js';

const mostProblems = 100;
const mostOutside = 10_000;

/** What a pass over the whole chain found. */
export interface Verification {
  readonly check: Omit<AuditCheck, 'at'>;
  /** The size of the genuine entries. Forged ones don't count, or they could push those out. */
  readonly bytes: Readonly<Record<Lane, number>>;
  /** Keys of the first 10,000 entries outside the chain. */
  readonly outside: readonly string[];
}

function textOf({ kind, from, to }: Finding): string {
  const which = from === to ? `Entry ${to} was` : `Entries ${from} to ${to} were`;
  if (kind === 'end')
    return `The record of the log's end is missing or forged, or secrets.key was replaced. Entries after ${to} may have been removed`;
  if (kind === 'removed' && from < to) return `One or more of the entries ${from} to ${to} were removed`;
  return `${which} ${kind === 'moved' ? 'moved or copied from another place' : kind}`;
}

/** A gap is known by its last entry, because its range also spans entries of other lanes. */
const covers = (outer: Finding, { kind, from, to }: Finding): boolean =>
  outer.kind === kind && outer.from <= from && (kind === 'removed' ? to === outer.to : to <= outer.to);

/** Follows the links from entry to entry, oldest first. */
class Walk {
  readonly findings: Finding[] = [];
  readonly #state: ChainState;
  readonly #last: Record<Lane, string>;
  #visited = 0;
  /** The latest number without an entry. Other gaps in a lane are damaged entries, which are reported as such. */
  #missing = 0;

  constructor(state: ChainState) {
    this.#state = state;
    this.#last = { ...state.pruned };
    if (state.lostAt !== undefined) this.findings.push({ kind: 'end', from: 0, to: state.lostAt });
  }

  /** Returns whether the entry is genuine. `entry`: undefined if its signature is wrong. */
  visit(sequence: number, entry: StoredEntry | undefined): entry is StoredEntry {
    this.#reach(sequence);
    if (entry?.sequence !== sequence || sequence <= numberIn(this.#last[laneOf(entry)])) {
      this.#add({ kind: entry === undefined ? 'changed' : 'moved', from: sequence, to: sequence });
      return false;
    }
    this.#expect(laneOf(entry), entry.previous ?? '');
    this.#last[laneOf(entry)] = linkTo(entry);
    return true;
  }

  end(): void {
    this.#reach(this.#state.sequence + 1);
    for (const lane of lanes) this.#expect(lane, this.#state.newest[lane]);
  }

  #reach(sequence: number): void {
    if (sequence > this.#visited + 1) this.#missing = sequence - 1;
    this.#visited = sequence;
  }

  #expect(lane: Lane, link: string): void {
    if (link === this.#last[lane]) return;
    const [seen, to] = [numberIn(this.#last[lane]), numberIn(link)];
    // A signed entry with another hash comes from another history, such as the one before a restore.
    if (to <= seen) this.#add({ kind: 'changed', from: seen, to: seen });
    else if (this.#missing > seen && !this.#isAcceptedGap(seen, to))
      this.#add({ kind: 'removed', from: seen + 1, to });
  }

  /** Numbers also go missing around an accepted damaged entry when retention prunes another lane. */
  #isAcceptedGap(seen: number, to: number): boolean {
    const { pruned, accepted } = this.#state;
    const isDamaged = accepted.some((old) => old.kind !== 'end' && old.to === to);
    return isDamaged && Object.values(pruned).some((link) => numberIn(link) > seen);
  }

  #add(finding: Finding): void {
    if (this.#state.accepted.some((accepted) => covers(accepted, finding))) return;
    const last = this.findings.at(-1);
    if (last?.kind === finding.kind && last.kind !== 'removed' && last.to + 1 === finding.from)
      this.findings.splice(-1, 1, { ...last, to: finding.to });
    else if (this.findings.length < mostProblems) this.findings.push(finding);
  }
}

/** Checks every entry. Entries may be added meanwhile, but not pruned. */
export async function verifyChain(chain: Chain, signal?: AbortSignal): Promise<Verification> {
  const state = await chain.state();
  const walk = new Walk(state);
  const bytes = { main: 0, attempts: 0, viewers: 0 };
  const outside: string[] = [];
  let [entries, imported, inserted, newest] = [0, 0, 0, state.sequence];
  for await (const page of auditPages(chain.store, {}, signal)) {
    for (const { key, value } of page) {
      const sequence = sequenceOf(key);
      // A full disk has interrupted the import.
      if (state.importing === true && key < keyOf(0)) continue;
      if (sequence !== undefined && sequence > newest) newest = (await chain.state()).sequence;
      if (sequence === undefined || sequence > newest) {
        inserted += 1;
        if (inserted <= mostOutside) outside.push(key);
      } else if (sequence <= state.sequence) {
        entries += 1;
        const entry = chain.signer.open(value);
        if (!walk.visit(sequence, entry)) continue;
        bytes[laneOf(entry)] += key.length + value.length;
        if (entry.imported === true) imported += 1;
      }
    }
  }
  walk.end();
  const problems = walk.findings.map((finding): AuditProblem => ({ ...finding, text: textOf(finding) }));
  if (inserted > 0) {
    const text = `${inserted === 1 ? '1 entry is' : `${inserted} entries are`} outside the chain: inserted, or written by an earlier version or without secrets.key`;
    problems.push({ kind: 'inserted', from: 0, to: 0, text });
  }
  const check = { entries, imported, head: state.newest.main, problems, accepted: state.accepted.length };
  return { check, bytes, outside };
}

/**
 * Checks that the log still contains the entry that `head` links to.
 * @throws ShoalError `audit-head-invalid`; `audit-head-expired` if retention has deleted the entry
 */
export async function verifyHead(chain: Chain, head: string): Promise<AuditProblem[]> {
  if (!/^\d{1,11}:[0-9a-f]{32}$/.test(head)) {
    throw new ShoalError('audit-head-invalid', 'head: expected a number, a colon and 32 hexadecimal digits', {
      hint: 'Use the head that an earlier shoal audit verify printed.',
    });
  }
  const { pruned } = await chain.state();
  const to = numberIn(head);
  const stored = await chain.store.get(keyOf(to));
  const entry = stored === undefined ? undefined : chain.signer.open(stored.value);
  if (head === pruned.main || (entry !== undefined && linkTo(entry) === head)) return [];
  if (stored === undefined && to < numberIn(pruned.main)) {
    throw new ShoalError('audit-head-expired', `Retention has deleted entry ${to}, so it can't be compared`, {
      hint: 'Use a newer head.',
    });
  }
  const text = `The log doesn't contain the head ${head}. Its end was cut off, or a backup was restored`;
  return [{ kind: 'head', from: to, to, text }];
}
