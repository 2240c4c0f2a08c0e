import { type Manifest, redactTexts, SerialQueue, type StepDifference } from '@shoal/common';
import { type CredentialBundle, noSupply } from '../../trust/certificates/supply.js';
import type { SecretStore, SecretValue } from '../../trust/secrets/secret-store.js';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { DryRunCredentials } from '../certificates/service-supply.js';
import { withoutSupplied } from '../certificates/supplied.js';
import type { AgentStop } from '../context/agent-stop.js';
import type { HostAccess } from '../context/host-access.js';
import { renamedManifest, renamesIn } from '../model/renames.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import type { HostRendering, Rendering } from '../render/host-rendering.js';
import { dryRun } from './dry-run.js';

export interface ManifestCheckOptions {
  readonly host: HostAccess;
  readonly rendering: HostRendering;
  readonly secrets: SecretStore;
  readonly supply: NodeSupply;
  readonly stop: AgentStop;
}

/** Shows what applying a manifest would change, without changing anything. */
export class ManifestCheck {
  readonly #options: ManifestCheckOptions;
  readonly #checks = new SerialQueue();

  constructor(options: ManifestCheckOptions) {
    this.#options = options;
  }

  /**
   * One check at a time: all stage their copies under the same names. `values` and `certificates`: those of
   * the manifest.
   */
  run(
    manifest: Manifest,
    values: readonly SecretValue[],
    certificates: CredentialBundle = noSupply,
  ): Promise<readonly StepDifference[]> {
    const { host, secrets } = this.#options;
    return this.#borrowing(values, certificates, async (borrowed) => {
      // The state still has a renamed service under its old name.
      const inForce = host.state.current.manifest;
      const found = await this.#check(
        renamedManifest(manifest, renamesIn(manifest, inForce)),
        values,
        borrowed,
      );
      const renames = renamesIn(inForce, manifest);
      const named = found.map((one) => ({
        ...one,
        service: renames.get(one.service ?? '') ?? one.service ?? '',
      }));
      return redactTexts(named, secrets.redactor);
    });
  }

  /** The manifest's services; none if they can't be rendered. The certificates' files are gone afterwards. */
  render(
    manifest: Manifest,
    values: readonly SecretValue[],
    certificates: CredentialBundle = noSupply,
  ): Promise<readonly RenderedService[]> {
    return this.#borrowing(values, certificates, (borrowed) =>
      this.#options.rendering.render(manifest, values, borrowed).then(
        ({ services }) => services,
        () => [],
      ),
    );
  }

  #borrowing<T>(
    values: readonly SecretValue[],
    certificates: CredentialBundle,
    use: (borrowed: DryRunCredentials) => Promise<T>,
  ): Promise<T> {
    const { secrets, supply } = this.#options;
    secrets.remember(values);
    return this.#checks.run(() => supply.borrowing(certificates, use));
  }

  async #check(
    manifest: Manifest,
    values: readonly SecretValue[],
    borrowed: DryRunCredentials,
  ): Promise<readonly StepDifference[]> {
    const { host, rendering, stop } = this.#options;
    let rendered: Rendering;
    try {
      rendered = await rendering.render(manifest, values, borrowed);
    } catch (thrown) {
      const { service, step, message } = StepFailed.of('', 'render', thrown).failure;
      return [{ service, step, problem: message }];
    }
    return dryRun(rendered.services.map(withoutSupplied), await rendered.conflicts(), host, stop.stopping);
  }
}
