import type { ImageView, PackageView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { formatBytes } from '../data/lib/format.js';
import { listsEveryMs, usePoll } from '../data/lib/use-poll.js';
import type { PageProps } from '../data/state/session.js';
import { Page, Section } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';
import { type Column, Table } from '../ui/table.js';
import { Hash, Time } from '../ui/text.js';

const fileColumns: readonly Column<PackageView | ImageView>[] = [
  { heading: 'Architecture', cell: ({ architecture }) => architecture },
  { heading: 'Size', cell: ({ bytes }) => formatBytes(bytes) },
  { heading: 'SHA-256', cell: ({ sha256 }) => <Hash hash={sha256} /> },
];

const packageColumns: readonly Column<PackageView>[] = [
  { heading: 'Package', kind: 'name', cell: ({ name }) => name },
  { heading: 'Version', cell: ({ version }) => version },
  { heading: 'For', cell: ({ system, format }) => system ?? `all systems with .${format}` },
  { heading: 'Origin', cell: ({ origin }) => origin },
  ...fileColumns,
];

const imageColumns: readonly Column<ImageView>[] = [
  { heading: 'Image', kind: 'name', cell: ({ name, current }) => (current ? name : `${name} (replaced)`) },
  { heading: 'Used by', cell: ({ usedBy }) => usedBy.join(', ') || 'no service' },
  { heading: 'Added', cell: ({ addedAt }) => <Time at={addedAt} /> },
  ...fileColumns,
];

/** What the controller serves to hosts without internet access. */
export function PackagesPage({ user }: PageProps): JSX.Element {
  const query = usePoll((signal) => call('package.list', {}, signal), listsEveryMs, []);
  return (
    <Page title="Packages and images">
      <p class="lead muted">
        The controller serves these to hosts that have no internet access. Only root on its host can add them.
      </p>
      <Section title="Packages" class="maintenance">
        <QueryResult query={query} what="the packages">
          {({ packages, hostname }) => (
            <>
              {packages.length > 0 && (
                <Table
                  caption="Packages"
                  columns={packageColumns}
                  rows={packages}
                  rowKey={(one) => `${one.origin} ${one.system} ${one.file}`}
                />
              )}
              <HowToAdd isEmpty={packages.length === 0} hostname={hostname} command="package" />
            </>
          )}
        </QueryResult>
      </Section>
      {user.scope === undefined && <Images />}
    </Page>
  );
}

function Images(): JSX.Element {
  const query = usePoll((signal) => call('image.list', {}, signal), listsEveryMs, []);
  return (
    <Section title="Container images" class="maintenance">
      <QueryResult query={query} what="the images">
        {({ images, hostname }) => (
          <>
            {images.length > 0 && (
              <Table
                caption="Images"
                columns={imageColumns}
                rows={images}
                rowKey={({ name, sha256 }) => `${name} ${sha256}`}
              />
            )}
            <HowToAdd isEmpty={images.length === 0} hostname={hostname} command="image" />
          </>
        )}
      </QueryResult>
    </Section>
  );
}

function HowToAdd(props: { isEmpty: boolean; hostname: string; command: string }): JSX.Element {
  return (
    <p class="muted">
      {props.isEmpty && 'None yet. '}To add one, run on {props.hostname}:{' '}
      <code>sudo shoal {props.command} add FILE</code>
    </p>
  );
}
