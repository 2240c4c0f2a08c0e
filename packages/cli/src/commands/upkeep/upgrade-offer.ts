import { type BlueprintUpdate, fixedRisks, messageOf, type Plan } from '@shoal/common';
import { privateAddressesStep, stepsText, updatesText } from '../../tasks/upgrade/text.js';
import type { CommandContext } from '../../terminal/context.js';
import { ask, confirm } from '../../terminal/output/confirm.js';
import { printable } from '../../terminal/output/text.js';
import { previewUpdate, runUpdate } from '../changes/update-blueprints.js';

export interface OfferFlags {
  readonly updateBlueprints?: boolean;
  readonly yes?: boolean;
}

interface NextSteps {
  /** The updates that fix a loss of data or a security hole. */
  readonly urgent: readonly BlueprintUpdate[];
  readonly plan?: Plan;
}

/**
 * Ends an upgrade that has succeeded: prints what is left to do, and offers to update the blueprints with known faults
 * of data or security. That can restart services, so `--yes` doesn't accept the offer.
 */
export async function offerUpdates(context: CommandContext, flags: OfferFlags): Promise<void> {
  const { updateBlueprints, yes } = flags;
  if (context.json && !updateBlueprints) return;
  const { urgent, plan } = await showNextSteps(context).catch((thrown: unknown): NextSteps => {
    if (updateBlueprints) throw thrown;
    // The upgrade has succeeded, also if the caller may not ask for more.
    context.note(`${printable(messageOf(thrown))}. To see what is left: shoal blueprint update --dry-run`);
    return { urgent: [] };
  });
  if (urgent.length === 0) return;
  const confirmed = plan?.losses !== undefined;
  if (updateBlueprints && confirmed && !yes) await confirm('Update them anyway?');
  if (updateBlueprints || (!yes && process.stdin.isTTY && (await ask('Update them now?')))) {
    // With --json, the only document is that of the upgrade.
    const quiet = { ...context, ...(context.json && { show() {}, showLine() {} }) };
    return runUpdate(quiet, urgent, { backup: true, confirmed });
  }
  const names = printable(urgent.map(({ service }) => service).join(' '));
  context.progress(() => `To update them: shoal blueprint update ${names}\n`);
}

async function showNextSteps(context: CommandContext): Promise<NextSteps> {
  const [{ defaults }, { updates, steps }] = await context.withClient((client) =>
    Promise.all([client.call('setting.list-defaults', {}), client.call('release.list-updates', {})]),
  );
  if (defaults.some(({ state }) => state === 'off')) context.progress(() => `\n${privateAddressesStep}\n`);
  if (updates.length === 0) return { urgent: [] };
  context.progress(() => `\nThese services still have their old blueprints:\n${updatesText(updates)}`);
  const faulty = updates.filter(({ fixes }) => fixedRisks(fixes) !== '');
  for (const { service, from, fixes } of faulty.filter(({ isPinned }) => isPinned))
    context.progress(() =>
      printable(`To fix ${fixedRisks(fixes)} in ${service}, remove its pin @${from} from the spec.`).concat(
        '\n',
      ),
    );
  if (updates.some((update) => !update.isPinned && !faulty.includes(update)))
    context.progress(() => 'To update all of them: shoal blueprint update\n');
  const urgent = faulty.filter(({ isPinned }) => !isPinned);
  if (urgent.length === 0) return { urgent };
  const services = urgent.map(({ service }) => service);
  const risks = fixedRisks(urgent.flatMap(({ fixes }) => fixes));
  context.progress(() => `\nAn update fixes ${risks} in ${printable(services.join(', '))}.\n`);
  const own = steps.filter((step) => step.services.some((service) => services.includes(service)));
  if (own.length > 0) context.progress(() => stepsText(own));
  return { urgent, plan: await previewUpdate(context, { services }) };
}
