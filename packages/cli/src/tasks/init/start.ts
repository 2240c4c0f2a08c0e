import { loadYaml, ShoalError } from '@shoal/common';
import { type RecipeContext, shareOneMachine } from '@shoal/common/recipes';
import type { CommandContext } from '../../terminal/context.js';

/** The spec that a recipe is added to. */
export interface Start {
  readonly text: string;
  readonly around: RecipeContext;
  /** Undefined: no controller was reached. */
  readonly cluster?: { readonly secrets: readonly string[]; readonly followsGit: boolean };
}

/** The controller's default. */
const defaultCluster = 'shoal';

/** A spec without services. */
export function emptyStart(cluster: string = defaultCluster): Start {
  const spec = { services: {} };
  const around = { spec, secrets: [], certificates: [], isOneMachine: false };
  return { text: loadYaml().stringify({ cluster, ...spec }), around };
}

/** Starts from the cluster's spec, because applying one without its services would remove them. */
function clusterStart(context: CommandContext): Promise<Start> {
  return context.withClient(async (client) => {
    const [{ spec: text, content: spec }, { nodes }, { secrets }, { certificates }, git] = await Promise.all([
      client.call('spec.edit', { edits: [] }),
      client.call('node.list', {}),
      client.call('secret.list', {}),
      client.call('certificate.list', {}),
      // It only changes the advice at the end.
      client.call('git.get', {}).catch(() => undefined),
    ]);
    return {
      text,
      // Recipes avoid the secrets that services use. For others, a second run must not make a second set.
      around: { spec, secrets: [], certificates, isOneMachine: shareOneMachine(nodes), nodes },
      cluster: { secrets: secrets.map(({ name }) => name), followsGit: git?.source?.paused === null },
    };
  });
}

/** Asks the controller, unless `cluster` is given. */
export async function findStart(context: CommandContext, cluster: string | undefined): Promise<Start> {
  if (cluster !== undefined) return emptyStart(cluster);
  try {
    return await clusterStart(context);
  } catch (thrown) {
    const { code, reason } = ShoalError.from(thrown);
    if (reason !== 'credentials-not-found' && code !== 'unavailable') throw thrown;
    context.progress(
      () =>
        `No controller was reached. If your cluster isn't named ${defaultCluster}, change "cluster" in the file.\n`,
    );
    return emptyStart();
  }
}
