import type { DocumentPath } from '../../base/config/yaml-document.js';
import { canonicalJson } from '../../wire/identity/canonical-json.js';
import type { BalancerParams } from '../routing/sites.js';
import type { Params } from '../spec/spec.js';
import { balancerMistakes } from './check-balancer.js';
import { type HaproxyModel, haproxyModel } from './haproxy.js';
import { type NginxLbModel, nginxLbModel } from './nginx-lb.js';
import { parseSnippet, type Snippet } from './nginx-snippet.js';

/**
 * Compiles a blueprint's parameters to a model that its templates print. Stored revisions and copies of blueprints
 * have their own templates, so the fields of a released model keep their meaning.
 */
interface Adapter<Model> {
  /** The parameters whose texts can get into the model. */
  readonly inputs: readonly string[];
  readonly compile: (params: BalancerParams) => Model;
  /** In the format of a blueprint's `checks`. */
  readonly mistakes?: (params: BalancerParams, services: readonly string[]) => Iterable<string>;
}

interface Models {
  readonly haproxy: HaproxyModel;
  readonly 'nginx-lb': NginxLbModel;
  readonly nginx: { readonly extraConfig: Snippet };
}

/** The values of a blueprint's `adapter`. */
export type AdapterName = 'haproxy' | 'nginx-lb' | 'nginx';

const routing = ['sites', 'backends', 'tcp', 'service', 'paths'];

/** By their names. */
export const adapters: { readonly [Name in AdapterName]: Adapter<Models[Name]> } = {
  haproxy: {
    inputs: [...routing, 'maxBodySize'],
    compile: haproxyModel,
    mistakes: (params, services) => balancerMistakes({ params, services, isHaproxy: true }),
  },
  'nginx-lb': {
    inputs: [...routing, 'extraConfig'],
    compile: nginxLbModel,
    mistakes: (params, services) => balancerMistakes({ params, services, isHaproxy: false }),
  },
  nginx: {
    inputs: ['extraConfig'],
    compile: ({ extraConfig = '' }) => ({ extraConfig: parseSnippet(String(extraConfig)) }),
  },
};

/** The parts of the inputs that no model contains. Templates read them from the parameters. */
const passedThrough =
  /^(backends\.[^.]+\.(?!service)|(sites|tcp)\.\d+\.(routes\.\d+\.)?(tls|clientCa|passwords|headers|requestHeaders)\b)/;

/** Whether the model depends on the text at this place in the parameters. */
export function isCompiledFrom(adapter: AdapterName, path: DocumentPath): boolean {
  return adapters[adapter].inputs.includes(String(path[0])) && !passedThrough.test(path.join('.'));
}

/** Adds the model as the parameter `compiled`. */
export function withCompiled(adapter: AdapterName | undefined, params: Params): Params {
  if (adapter === undefined) return params;
  // A manifest has its keys sorted, and the model must be the same before and after that.
  const model = adapters[adapter].compile(JSON.parse(canonicalJson(params)));
  return { ...params, compiled: JSON.parse(JSON.stringify(model)) };
}

/** The members of `params` in a blueprint's templates. */
export function templateParameters(blueprint: {
  adapter?: AdapterName;
  parameters: object;
}): Record<string, unknown> {
  return { ...blueprint.parameters, ...(blueprint.adapter && { compiled: {} }) };
}
