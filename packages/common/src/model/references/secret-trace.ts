import type { DocumentPath } from '../../base/config/yaml-document.js';
import { withCompiled } from '../adapters/adapters.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { Params } from '../spec/spec.js';
import { evaluateCondition } from '../template/condition.js';
import { orderVariables } from '../template/order-variables.js';
import { renderLeniently } from '../template/render-template.js';
import { replaceCertificates } from './certificate-references.js';
import { withReferencesAsText } from './parameters.js';

/** Renders a service's templates with a marker in the place of each secret, to see where the secrets end up. */
export class SecretTrace {
  readonly #blueprint: Blueprint;
  readonly #params: Params;
  readonly #places: readonly DocumentPath[];
  #context: Promise<object> | undefined;

  /** `places`: of the secrets in `params`. */
  constructor(blueprint: Blueprint, params: Params, places: readonly DocumentPath[]) {
    this.#blueprint = blueprint;
    this.#params = params;
    this.#places = places;
  }

  /** The places whose secrets are in these templates once they are rendered. If that fails: all of them. */
  async placesIn(templates: readonly string[]): Promise<readonly DocumentPath[]> {
    try {
      const context = await this.#rendered();
      let text = '';
      for (const template of templates) text += `${await renderLeniently(template, context)}\n`;
      const lower = text.toLowerCase();
      return this.#places.filter((_, index) => formsOf(markerOf(index)).some((form) => lower.includes(form)));
    } catch {
      return this.#places;
    }
  }

  /** Whether a condition holds. If that is unknown, it does. */
  holds(condition: string): Promise<boolean> {
    return this.#rendered()
      .then((context) => evaluateCondition(condition, context))
      .catch(() => true);
  }

  #rendered(): Promise<object> {
    this.#context ??= this.#renderVariables();
    return this.#context;
  }

  async #renderVariables(): Promise<object> {
    const marks = this.#places.map((path, index) => ({ path, name: markerOf(index) }));
    const marked = replaceCertificates(this.#params, marks, ({ name }) => name);
    const context: Record<string, unknown> = {
      params: withCompiled(this.#blueprint.adapter, withReferencesAsText(this.#blueprint, marked)),
      node: { name: 'node', site: 'site', address: '192.0.2.1', listenAddress: '192.0.2.1' },
      service: { name: 'service', directory: '/service', nodes: 1, peers: ['node'], healthAddress: '' },
      supervisor: 'systemd',
      members: [],
      proxies: [],
    };
    const { variables = {} } = this.#blueprint;
    for (const name of await orderVariables(variables))
      context[name] = await renderLeniently(variables[name] ?? '', context);
    return context;
  }
}

/** Escaping leaves it unchanged. The index is in the middle, where all alignments of base64 keep it. */
function markerOf(index: number): string {
  return `tracedsecret${index}zendofsecret`;
}

/** In lower case. Base64 has three alignments, whose first and last letters depend on the text around the marker. */
function formsOf(marker: string): string[] {
  const aligned = ['', '.', '..'].map((before) => btoa(before + marker).slice(4, -4));
  return [marker, ...aligned].map((form) => form.toLowerCase());
}
