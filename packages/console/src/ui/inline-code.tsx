import type { ComponentChildren } from 'preact';

/** A text whose words in backticks are shown as code. */
export function withInlineCode(text: string): ComponentChildren {
  return text.split(/`([^`]+)`/).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : (
      <code key={index} class="inline-code">
        {part}
      </code>
    ),
  );
}
