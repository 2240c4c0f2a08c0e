import type { RevisionView, ServiceView } from '@shoal/common';
import type { JSX } from 'preact';
import { blueprintPath, nodePath } from '../../data/state/router.js';
import { CopyButton } from '../../ui/copy-button.js';
import { type Fact, FactList } from '../../ui/fact-list.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { Time } from '../../ui/text.js';

const mostAddresses = 3;

interface AboutServiceProps {
  readonly service: ServiceView;
  /** The revision that changed it last. */
  readonly last: RevisionView | undefined;
}

/** What a service is: its addresses, blueprint, primary and last change. */
export function AboutService({ service, last }: AboutServiceProps): JSX.Element {
  const { addresses = [], blueprint, nodes } = service;
  const [name, version] = blueprint.split('@');
  const primary = nodes.find((member) => member.primary)?.node;
  const facts: Fact[] = [];
  if (addresses.length > 0) facts.push(['addresses', <Addresses key="addresses" addresses={addresses} />]);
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
  if (last !== undefined) {
    facts.push([
      'last change',
      <>
        <Link to={`/revisions/${last.number}`}>revision {last.number}</Link> by {last.author},{' '}
        <Time at={last.createdAt} />
      </>,
    ]);
  }
  return (
    <Section title="About" class="about-service">
      <FactList facts={facts} />
    </Section>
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
