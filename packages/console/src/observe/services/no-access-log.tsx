import type { JSX } from 'preact';
import { blueprintPath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';

/** Explains why a service has no traffic figures, and how to get them. */
export function NoAccessLog({ blueprint }: { blueprint: string }): JSX.Element {
  return (
    <Section title="Traffic">
      <div class="empty">
        <p>
          <strong>This service reports no requests.</strong> Only a load balancer in front of it can count
          them.
        </p>
        <p>
          For charts of its own, let it write an access log. For an application or a container, then set{' '}
          <code>logFormat</code> and, for JSON or logfmt, <code>statusField</code>. Otherwise, set{' '}
          <code>traffic</code> for that log in the blueprint{' '}
          <Link to={blueprintPath(blueprint)}>{blueprint}</Link>.
        </p>
      </div>
    </Section>
  );
}
