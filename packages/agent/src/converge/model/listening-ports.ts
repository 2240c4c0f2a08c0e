import { type Manifest, mainPortIn } from '@shoal/common';
import type { ConvergeState } from './state.js';

type Applied = ConvergeState['applied'];
type State = Pick<ConvergeState, 'manifest'> & { readonly applied?: Applied };

/** A service's main port in a manifest. Undefined: it has none, or isn't there. */
export function mainPortOf(manifest: Manifest | null | undefined, service: string): number | undefined {
  return mainPortIn(manifest?.services.find(({ name }) => name === service)?.params ?? {});
}

/** The main port on which a service listens now. During a change, that needn't be the one in force. */
export function listeningPort({ manifest, applied }: State, service: string): number | undefined {
  return applied?.[service]?.port ?? mainPortOf(manifest, service);
}

/** The same for those of these services that have one. */
export function listeningPorts(state: State, services: readonly string[]): Map<string, number> {
  return new Map(
    services.flatMap((service) => {
      const port = listeningPort(state, service);
      return port === undefined ? [] : [[service, port] as const];
    }),
  );
}

/** `applied` after these services were put in force. From then on, the manifest has their ports. */
export function withoutPorts(applied: Applied, services: readonly string[]): Applied {
  return Object.fromEntries(
    Object.entries(applied).map(([name, one]) => {
      const { port: _, ...rest } = one;
      return [name, services.includes(name) ? rest : one];
    }),
  );
}
