import type { RolloutStrategy, Spec } from '@shoal/common';
import { listed, rolloutSettings } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Query } from '../../data/lib/use-query.js';
import { useRights } from '../../data/state/session.js';
import { useBaseRevision } from '../../data/state/use-base-revision.js';
import { SelectField } from '../../ui/select-field.js';
import { StrategyChoice } from '../../ui/strategy-field.js';
import { type BuildKind, buildKindOf, imageOf, otherDeployable, releasedWith } from './builds.js';
import { deployBuilds } from './deploy-builds.js';
import { ReleaseDialog } from './release-dialog.js';
import { useBuildField } from './use-build-field.js';
import type { Settings } from './use-releases.js';

interface DeployProps {
  readonly service: string;
  readonly settings: Query<Settings | undefined>;
}

/** Releases an upload or an image. A service that extends another one gets its releases from there. */
export function DeployButton({ service, settings: { data, loading } }: DeployProps): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  const kind = data?.written.extends === undefined ? buildKindOf(data?.parameters) : undefined;
  if (kind === undefined && !loading) return null;
  return (
    <>
      <button type="button" class="button primary" disabled={loading} onClick={() => setOpen(true)}>
        Deploy…
      </button>
      {isOpen && data && kind && (
        <DeployDialog {...{ service, kind }} spec={data.spec} onClose={() => setOpen(false)} />
      )}
    </>
  );
}

interface DialogProps {
  readonly service: string;
  readonly kind: BuildKind;
  readonly spec: Spec;
  readonly onClose: () => void;
}

function DeployDialog({ service, kind, spec, onClose }: DialogProps): JSX.Element {
  const [strategy, setStrategy] = useState<RolloutStrategy>();
  const base = useBaseRevision();
  const [partner, setPartner] = useState('');
  const partners = otherDeployable(spec, service, useRights().scope);
  const isTogether = partners.includes(partner);
  const own = useBuildField({ spec, service, kind, isTogether });
  const partnerKind = isTogether ? buildKindOf(spec.services[partner]?.params) : undefined;
  const other = useBuildField({ spec, service: partner, kind: partnerKind, isTogether, isNamed: true });
  const named = isTogether ? [service, partner] : [service];
  const followers = named.flatMap((name) => releasedWith(spec, name));
  const { build } = own;
  const commit =
    build === undefined || (isTogether && other.build === undefined)
      ? undefined
      : (reason: string, pastMigrations: boolean) =>
          deployBuilds(
            other.build === undefined ? [build] : [build, other.build],
            build.value === imageOf(spec.services[service]),
            { reason, pastMigrations, ...base, ...(strategy && { strategy }) },
          );
  return (
    <ReleaseDialog title={`Deploy ${service}`} action="Deploy" commit={commit} onClose={onClose}>
      {own.field}
      {partners.length > 0 && (
        <SelectField
          label="Together with"
          options={[['', 'No other service'], ...partners.map((name) => [name, name] as const)]}
          value={isTogether ? partner : ''}
          onChange={setPartner}
          hint="Both builds become one revision, with one rollout."
        />
      )}
      {other.field}
      {followers.length > 0 && <p>This also releases {listed(followers, 6)}.</p>}
      <StrategyChoice
        value={strategy}
        onChange={setStrategy}
        inSpec={strategyIn(spec, [...named, ...followers])}
      />
    </ReleaseDialog>
  );
}

function strategyIn(spec: Spec, services: readonly string[]) {
  const { strategy = 'one-by-one', canary: { promote = 'manual' } = {} } = rolloutSettings(spec, services);
  return { strategy, promoteAfter: promote === 'manual' ? undefined : promote };
}
