import type { Plan } from '@shoal/common';
import { planText, wouldChange } from './plan.js';
import { palette, printable } from './text.js';

/** In characters. With their fences, both blocks fit into a comment on GitHub, which takes 65,536. */
const longest = { warnings: 10_000, plan: 45_000 };

/** A plan for a pull request. Names and values are only in code blocks, so they can't add links or mention people. */
export function planMarkdown(
  plan: Plan,
  { onNodes, environment }: { readonly onNodes: boolean; readonly environment?: string | undefined },
): string {
  const touched = plan.nodes.filter(({ action }) => action !== 'same').length;
  const subject = environment === undefined ? '' : ` for \`${environment.replace(/[`\p{C}]/gu, '?')}\``;
  const result = wouldChange(plan) ? `changes, on ${touched} of ${plan.nodes.length} nodes` : 'no changes';
  const warnings = [...(plan.losses ?? []).map(({ text }) => text), ...plan.warnings];
  const details = planText({ ...plan, losses: [], warnings: [] }, palette({}), { onNodes });
  return [
    `### Shoal plan${subject}: ${result}\n`,
    ...(warnings.length === 0
      ? []
      : ['**Warnings**\n', codeBlock('text', warnings.join('\n'), longest.warnings)]),
    ...(wouldChange(plan) ? [codeBlock('diff', details, longest.plan)] : []),
  ].join('\n');
}

function codeBlock(language: string, text: string, most: number): string {
  // Only backticks at the start of a line can end the block, and not after four spaces.
  const whole = printable(text.trimEnd()).replace(/^(?=[ \t]*```)/gm, '    ');
  const shown = whole.length > most ? `${whole.slice(0, most)}\n… cut here; shoal plan shows all` : whole;
  return `\`\`\`${language}\n${shown}\n\`\`\`\n`;
}
