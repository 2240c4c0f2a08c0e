import type { AcmeView, CertificateDetails, CertificateNodeView, CertificateView } from '@shoal/common';
import type { JSX } from 'preact';
import { withoutFlags } from '../../data/lib/field-mistakes.js';
import { count, formatNumber, sentence } from '../../data/lib/format.js';
import { compareNames, visibleText } from '../../data/lib/names.js';
import { absoluteTime } from '../../data/lib/time.js';
import { nodePath } from '../../data/state/router.js';
import { FactList } from '../../ui/fact-list.js';
import { Link } from '../../ui/link.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Scrollable } from '../../ui/scrollable.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Time } from '../../ui/text.js';
import { Expiry, Uses } from './cells.js';
import { nodeLooks, sourceWords } from './certificate-state.js';

/** Everything that is known about a certificate, its problems first. */
export function Details({ certificate }: { certificate: CertificateView }): JSX.Element {
  const { name, source, issuer, hosts, chain, nodes, acme, updatedAt, updatedBy, warning } = certificate;
  return (
    <>
      {warning !== undefined && <Notice tone="warn" title={warning} />}
      {acme !== null && <AcmeProblems acme={acme} />}
      <div class="columns">
        <Section title="Overview">
          <FactList
            facts={[
              ['source', sourceWords[source]],
              ['issuer', visibleText(issuer)],
              ['expires', <Expiry key="expiry" certificate={certificate} />],
              ['used by', <Uses key="uses" certificate={certificate} />],
              ['in a spec', <code key="reference">{`{ certificate: ${name} }`}</code>],
              [
                'changed',
                <span key="changed">
                  <Time at={updatedAt} /> by {updatedBy}
                </span>,
              ],
            ]}
          />
        </Section>
        <Section title="Host names" aside={<span class="muted">{formatNumber(hosts.length)}</span>}>
          <Scrollable class="certificate-hosts" label="All host names">
            {hosts.map(visibleText).join('\n')}
          </Scrollable>
        </Section>
      </div>
      {acme !== null && <Renewal acme={acme} />}
      {nodes.length > 0 && <Nodes nodes={nodes} />}
      {chain.length > 0 && <Chain chain={chain} />}
    </>
  );
}

function AcmeProblems({ acme: { lastFailure, failures, clockWarning } }: { acme: AcmeView }): JSX.Element {
  return (
    <>
      {lastFailure !== null && failures > 0 && (
        <Notice
          tone="warn"
          title={
            <>
              The last renewal failed <Time at={lastFailure.at} />.
            </>
          }
        >
          <p>{sentence(lastFailure.message)}</p>
          {lastFailure.hint !== '' && <p>{withoutFlags(lastFailure.hint)}</p>}
        </Notice>
      )}
      {clockWarning !== undefined && <Notice tone="warn" title={sentence(clockWarning)} />}
    </>
  );
}

function Renewal({ acme }: { acme: AcmeView }): JSX.Element {
  const { directory, challenge, dnsProvider, state, nextAttemptAt, advised, failures } = acme;
  const reason =
    failures > 0 ? `, after ${count(failures, 'failed attempt')}` : advised ? ', as the CA advises' : '';
  const next =
    state === 'ordering' ? (
      'in progress'
    ) : (
      <span>
        <Time at={nextAttemptAt} />
        {reason}
      </span>
    );
  return (
    <Section title="Renewal" class="wide-facts">
      <FactList
        facts={[
          ['next order', next],
          ['CA', <code key="directory">{directory}</code>],
          ['challenge', challenge === 'dns-01' ? `DNS-01 with ${dnsProvider}` : 'HTTP-01'],
        ]}
      />
    </Section>
  );
}

const nodeColumns: readonly Column<CertificateNodeView>[] = [
  { heading: 'Node', kind: 'name', cell: ({ node }) => <Link to={nodePath(node)}>{node}</Link> },
  { heading: 'State', kind: 'status', cell: ({ state }) => <Badge shown={nodeLooks[state]} /> },
  {
    heading: 'Expires',
    title: 'The version that this node uses',
    cell: ({ notAfter }) => <Time at={notAfter} />,
  },
];

const problemColumn: Column<CertificateNodeView> = {
  heading: 'Problem',
  kind: 'text',
  class: 'certificate-problem',
  cell: ({ problem }) => problem,
};

function Nodes({ nodes }: { nodes: readonly CertificateNodeView[] }): JSX.Element {
  const rank = ({ state }: CertificateNodeView) => Object.keys(nodeLooks).indexOf(state);
  return (
    <section aria-labelledby="certificate-nodes">
      <h2 id="certificate-nodes" class="table-title">
        Nodes
      </h2>
      <Table
        caption="The certificate on each node"
        columns={nodes.some(({ problem }) => problem !== '') ? [...nodeColumns, problemColumn] : nodeColumns}
        rows={nodes.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.node, b.node))}
        rowKey={({ node }) => node}
      />
    </section>
  );
}

function Chain({ chain }: { chain: readonly CertificateDetails[] }): JSX.Element {
  return (
    <Section title="Chain" class="wide-facts">
      <ol class="certificate-chain">
        {chain.map(({ subject, issuer, serial, fingerprint, keyType, notBefore, notAfter }) => (
          <li key={fingerprint}>
            <h3>{visibleText(subject) || 'This certificate'}</h3>
            <FactList
              facts={[
                ['issuer', visibleText(issuer)],
                ['valid', `${absoluteTime(notBefore)} to ${absoluteTime(notAfter)}`],
                ['key', keyType],
                ['serial', <code key="serial">{serial}</code>],
                ['SHA-256', <code key="fingerprint">{fingerprint}</code>],
              ]}
            />
          </li>
        ))}
      </ol>
    </Section>
  );
}
