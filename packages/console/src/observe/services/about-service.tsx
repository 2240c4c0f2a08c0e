import type { ReleaseView, RolloutView, ServiceView } from '@shoal/common';
import type { JSX } from 'preact';
import { cluster } from '../../data/state/cluster.js';
import { blueprintPath, nodePath, servicePath } from '../../data/state/router.js';
import { useStore } from '../../data/state/store.js';
import { CopyButton } from '../../ui/copy-button.js';
import { type Fact, FactList } from '../../ui/fact-list.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { progressWords } from '../../ui/rollout-progress.js';
import { RolloutBadge } from '../../ui/status.js';
import { Time } from '../../ui/text.js';

const mostAddresses = 3;

interface AboutServiceProps {
  readonly service: ServiceView;
  /** Its last release that succeeded. */
  readonly current: ReleaseView | undefined;
  /** The services that get each release together with it. */
  readonly releasedWith: readonly string[];
}

/** What a service is: its release, addresses, blueprint and primary. */
export function AboutService({ service, current, releasedWith }: AboutServiceProps): JSX.Element {
  const { addresses = [], publicAddresses = [], blueprint, nodes } = service;
  const [name, version] = blueprint.split('@');
  const primary = nodes.find((member) => member.primary)?.node;
  const unsettled = useStore(cluster, (state) => state.status?.rollouts) ?? [];
  const rollouts = unsettled.filter(({ services }) => services?.includes(service.name));
  const facts: Fact[] = [];
  if (current !== undefined) facts.push(['release', <Release key="release" release={current} />]);
  if (releasedWith.length > 0)
    facts.push([
      'released with',
      releasedWith.map((other) => (
        <div key={other}>
          <Link to={servicePath(other)}>{other}</Link>
        </div>
      )),
    ]);
  if (rollouts.length > 0)
    facts.push(['rollout', rollouts.map((one) => <Rollout key={one.revision} rollout={one} />)]);
  const isPublic = publicAddresses.length > 0;
  if (isPublic) facts.push(['address', <Addresses key="public" addresses={publicAddresses} />]);
  if (addresses.length > 0)
    facts.push([
      isPublic ? 'on its nodes' : 'addresses',
      <Addresses key="addresses" addresses={addresses} />,
    ]);
  facts.push([
    'blueprint',
    <>
      <Link to={blueprintPath(blueprint)}>{name}</Link>
      {version !== undefined && `, version ${version}`}
    </>,
  ]);
  if (primary !== undefined)
    facts.push([
      'primary',
      <Link key="primary" to={nodePath(primary)}>
        {primary}
      </Link>,
    ]);
  return (
    <Section title="About" class="about-service">
      <FactList facts={facts} />
    </Section>
  );
}

function Release({
  release: { source, fileName, revision, author, createdAt },
}: {
  release: ReleaseView;
}): JSX.Element {
  return (
    <>
      {source !== '' && (
        <div>
          <strong>{fileName ?? source}</strong>
        </div>
      )}
      <Link to={`/revisions/${revision}`}>revision {revision}</Link> by {author}, <Time at={createdAt} />
    </>
  );
}

/** Some nodes may run this one instead of the release. */
function Rollout({ rollout }: { rollout: RolloutView }): JSX.Element {
  return (
    <div>
      <Link to={`/rollouts/${rollout.revision}`}>revision {rollout.revision}</Link>{' '}
      <RolloutBadge status={rollout.status} rollout={rollout} />{' '}
      <span class="muted">{progressWords(rollout)}</span>
    </div>
  );
}

function Addresses({ addresses }: { addresses: readonly string[] }): JSX.Element {
  const items = addresses.map((address) => (
    <div key={address} class="address">
      {/* An uploaded blueprint can give any scheme, also javascript:. */}
      {/^https?:\/\//.test(address) ? (
        <a href={address} target="_blank" rel="noreferrer">
          {address}
        </a>
      ) : (
        <code>{address}</code>
      )}
      <CopyButton text={address} label="Copy" />
    </div>
  ));
  return (
    <>
      {items.slice(0, mostAddresses)}
      {items.length > mostAddresses && (
        <details>
          <summary>{items.length - mostAddresses} more</summary>
          {items.slice(mostAddresses)}
        </details>
      )}
    </>
  );
}
