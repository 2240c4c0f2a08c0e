import {
  type FixedCertificatesView,
  type KeyHolderView,
  kindOf,
  plainText,
  type ReportValues,
  ShoalError,
} from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';

export interface FixedCertificatesDeps {
  readonly nodes: Pick<Nodes, 'ask'>;
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly now: () => number;
}

const report = 'fixed-certificates';
const timeoutMs = 20_000;
/** How many of a service's nodes are tried. */
const tries = 3;
/** How long an answer decides about a scheduled rotation, and how long it is shown, in ms. */
const [validMs, shownMs] = [30_000, 3_600_000];

/** Asks identity servers which applications hold a copy of a set's certificate, and would fail after a rotation. */
export class FixedCertificates {
  readonly #deps: FixedCertificatesDeps;
  readonly #answers = new Map<string, { readonly at: number; readonly found: FixedCertificatesView }>();
  readonly #asking = new Set<string>();

  constructor(deps: FixedCertificatesDeps) {
    this.#deps = deps;
  }

  /** The last answer. Undefined: there are none, or nobody has asked lately. */
  known(set: string): FixedCertificatesView | undefined {
    const answer = this.#answers.get(set);
    return answer && this.#deps.now() - answer.at < shownMs && !isEmpty(answer.found)
      ? answer.found
      : undefined;
  }

  /** False until the services have answered. It doesn't wait for them, because commits wait for its caller. */
  async areAbsent(set: string, holders: readonly KeyHolderView[], onAnswer: () => void): Promise<boolean> {
    if ((await this.#identityServers(holders)).size === 0) return true;
    const answer = this.#answers.get(set);
    if (answer && this.#deps.now() - answer.at < validMs) return isEmpty(answer.found);
    if (!this.#asking.has(set)) this.ask(set, holders).then(onAnswer, () => {});
    return false;
  }

  async ask(set: string, holders: readonly KeyHolderView[]): Promise<void> {
    this.#asking.add(set);
    try {
      const services = [...(await this.#identityServers(holders))];
      const answers = await Promise.all(services.map(([service, own]) => this.#askService(service, own)));
      const rows = answers.flatMap((one) => (typeof one === 'string' ? [] : one));
      const column = (key: string): string[] => [
        ...new Set(
          rows.flatMap((row) => (row['signingKey'] === set ? plainText(String(row[key]), 300) : [])),
        ),
      ];
      const unknown = answers.find((one) => typeof one === 'string') ?? '';
      const found = { applications: column('application'), metadataUrls: column('metadata'), unknown };
      this.#answers.set(set, { at: this.#deps.now(), found });
    } finally {
      this.#asking.delete(set);
    }
  }

  async #identityServers(holders: readonly KeyHolderView[]): Promise<Map<string, KeyHolderView[]>> {
    const contents = await this.#deps.revisionsInUse();
    const isOne = ({ service }: KeyHolderView): boolean =>
      contents.some(
        ({ spec, blueprints }) =>
          kindOf(blueprints.get(spec.services[service]?.blueprint ?? '')) === 'identity-server',
      );
    return Map.groupBy(holders.filter(isOne), ({ service }) => service);
  }

  /** The rows of its report, or why there are none. */
  async #askService(service: string, holders: KeyHolderView[]): Promise<readonly ReportValues[] | string> {
    let reason = 'its nodes are offline';
    for (const { node } of holders.filter(({ state }) => state !== 'offline').slice(0, tries)) {
      try {
        return await this.#deps.nodes.ask(node).serviceReport(service, report, timeoutMs);
      } catch (thrown) {
        reason = plainText(ShoalError.from(thrown).message, 300);
      }
    }
    return `${service} can't list its SAML applications: ${reason}`;
  }
}

function isEmpty({ applications, unknown }: FixedCertificatesView): boolean {
  return applications.length === 0 && unknown === '';
}
