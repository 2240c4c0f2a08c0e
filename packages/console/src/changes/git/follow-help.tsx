import type { JSX } from 'preact';
import { Section } from '../../ui/page.js';

/** How to follow a branch. */
export function FollowHelp(): JSX.Element {
  return (
    <Section title="This cluster doesn’t follow a branch" class="join">
      <p>Keep the spec in Git, and Shoal rolls out each new commit. An admin sets this up:</p>
      <ol class="how">
        <li>
          <p>Save the current spec, if there is one, in your repository. Commit and push it.</p>
          <pre class="snippet wrap">shoal revision show &gt; cluster.yaml</pre>
        </li>
        <li>
          <p>Follow the branch. With SSH, this prints a key: give it read access to the repository.</p>
          <pre class="snippet wrap">shoal git follow git@git.example.com:ops/cluster.git --branch main</pre>
        </li>
        <li>
          <p>Shoal checks for commits every minute. To roll them out immediately, add a webhook.</p>
          <pre class="snippet wrap">shoal git webhook</pre>
        </li>
      </ol>
    </Section>
  );
}
