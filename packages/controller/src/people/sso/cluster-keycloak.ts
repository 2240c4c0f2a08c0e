import { ShoalError } from '@shoal/common';
import { callbackPath, isChosen, loginRealms } from '@shoal/common/recipes';
import { byController } from '../../base/callers/actor.js';
import { HeldSecret } from '../../base/config/secret-file.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import type { Disclose } from '../../records/vault/disclosure.js';
import type { SsoSettings } from './settings.js';

export interface ClusterKeycloakDeps {
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly manifests: Pick<Manifests, 'prepared'>;
  readonly disclose: Disclose;
  readonly certificateDelivery: { authorityPem(): Promise<string> };
  readonly consoleAddress: { readonly url: string };
}

/** `ready`: a rollout of the console's client has succeeded, or the provider is outside the cluster. */
export type ClientState = 'ready' | 'rolling-out' | 'missing';

/** Finds the console's client in the spec, for settings with `keycloak`. So they follow a new secret, and a rollback. */
export class ClusterKeycloak {
  readonly #deps: ClusterKeycloakDeps;
  /** Each use of a secret is audited, so it is only read when it changes. */
  #known: { readonly id: string; readonly secret: HeldSecret } | undefined;

  constructor(deps: ClusterKeycloakDeps) {
    this.#deps = deps;
  }

  stateOf(settings: SsoSettings): ClientState {
    const { rollouts, manifests } = this.#deps;
    const { goodContent, wanted } = rollouts.versions;
    if (settings.keycloak === undefined || this.#secretIn(goodContent, settings)) return 'ready';
    return this.#secretIn(manifests.prepared(wanted), settings) ? 'rolling-out' : 'missing';
  }

  /** The client's secret. @throws ShoalError `sso-misconfigured` unless it is ready, and like `reveal` */
  async secretOf(settings: SsoSettings): Promise<HeldSecret> {
    const { rollouts, disclose } = this.#deps;
    const secret = this.#secretIn(rollouts.versions.goodContent, settings);
    if (secret === undefined) throw this.missing(settings);
    const use = { ...secret, purpose: 'single-sign-on', to: settings.issuer } as const;
    const id = JSON.stringify(use);
    if (this.#known?.id !== id) {
      const disclosure = await disclose({ ...byController, role: 'admin' });
      this.#known = { id, secret: new HeldSecret(await disclosure.reveal(use)) };
    }
    return this.#known.secret;
  }

  /** The cluster's CA for services as PEM; undefined if it has none. */
  async authority(): Promise<string | undefined> {
    try {
      return await this.#deps.certificateDelivery.authorityPem();
    } catch (thrown) {
      if (ShoalError.from(thrown).reason === 'certificate-ca-missing') return undefined;
      throw thrown;
    }
  }

  /** The error for a client that isn't ready. */
  missing({ keycloak, issuer, clientId }: SsoSettings): ShoalError {
    return new ShoalError(
      'sso-misconfigured',
      `Service ${keycloak} has no client ${clientId} at ${issuer} for ${this.#deps.consoleAddress.url}. To add it, run "shoal settings keycloak", or open Settings, Single sign-on`,
    );
  }

  /** Only an admin can change the issuer, so a spec can't redirect logins to another host. */
  #secretIn(
    content: RevisionContent | undefined,
    { keycloak, issuer, clientId }: SsoSettings,
  ): { readonly name: string; readonly version: string | undefined } | undefined {
    if (content === undefined) return undefined;
    const { client } =
      loginRealms(content.spec).find((one) => isChosen(one, { keycloak, issuer, clientId })) ?? {};
    const callback = `${this.#deps.consoleAddress.url}${callbackPath}`;
    if (client?.secret === undefined || !client.redirectUris.includes(callback)) return undefined;
    return { name: client.secret, version: content.secrets[client.secret] };
  }
}
