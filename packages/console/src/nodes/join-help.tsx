import type { NewTokenView } from '@shoal/common';
import type { JSX } from 'preact';
import { Link } from '../ui/link.js';
import { Section } from '../ui/page.js';
import { Scrollable } from '../ui/scrollable.js';
import { UnlessScoped } from '../ui/unless-scoped.js';
import { AddHostsLink } from './additions/add-hosts-link.js';

type JoinToken = Pick<NewTokenView, 'token' | 'site'>;

/** How to add the first node. */
export function JoinHelp(): JSX.Element {
  return (
    <UnlessScoped what="nodes">
      <Section title="No nodes have joined yet" class="join" aside={<AddHostsLink />}>
        <p>
          An admin can add hosts over SSH, here or with <code>shoal host add</code>. To add one by hand:
        </p>
        <ol class="how">
          <li>
            <p>
              Create a token on the <Link to="/tokens">Join tokens</Link> page, or on the controller’s host:
            </p>
            <pre class="snippet">shoal token create</pre>
          </li>
          <li>
            <p>
              On the new host, add the controller’s address and the token to{' '}
              <code>/etc/shoal/agent.yaml</code>:
            </p>
            <AgentSnippet token="shoal1.…" />
          </li>
          <li>
            <p>Start the agent. The node then appears here.</p>
            <pre class="snippet">systemctl enable --now shoal-agent</pre>
          </li>
        </ol>
      </Section>
    </UnlessScoped>
  );
}

/** The lines of agent.yaml that join a host to this cluster. */
export function agentYaml({ token, site }: JoinToken): string {
  const node = site === undefined ? '' : `node:\n  site: ${site}\n`;
  return `${node}cluster:\n  controller: ${window.location.hostname}:9898\n  token: ${token}\n`;
}

export function AgentSnippet(token: JoinToken): JSX.Element {
  return (
    <Scrollable class="snippet" label="Lines for agent.yaml">
      {agentYaml(token)}
    </Scrollable>
  );
}
