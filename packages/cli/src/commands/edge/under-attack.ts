import { type FloodThresholdView, parseDuration, ShoalError, type UnderAttackView } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime, printable } from '../../terminal/output/text.js';

function modeText({ attack }: UnderAttackView): string {
  if (attack === null) return 'off';
  const cause = attack.by === null ? 'a flood, at least' : `${printable(attack.by)},`;
  return `on since ${localTime(attack.since)}; started by ${cause} until ${localTime(attack.until)}`;
}

function thresholdText(threshold: FloodThresholdView | null): string {
  if (threshold === null) return 'none; the mode is only started by hand';
  const { services, requestsPerSecond, measured, pausedUntil } = threshold;
  const paused = pausedUntil === null ? '' : `; paused until ${localTime(pausedUntil)}`;
  return `${requestsPerSecond} requests per second of ${services.join(', ')}; now ${measured ?? 'unknown'}${paused}`;
}

function statusText(view: UnderAttackView): string {
  const { providers } = view;
  if (providers.length === 0)
    return 'No protection providers are configured. Add them to controller.yaml (underAttack.providers).\n';
  const table = formatTable(providers, [
    { heading: 'PROVIDER', cell: ({ name }) => name },
    { heading: 'KIND', cell: ({ kind }) => kind },
    { heading: 'STATE', cell: ({ state }) => state.replace('-', ' ') },
    { heading: 'PREVIOUS LEVEL', cell: ({ previousLevel }) => previousLevel ?? '-' },
    { heading: 'LAST ANSWER', cell: ({ answeredAt }) => ago(answeredAt) },
  ]);
  const problems = providers.map(({ name, problem }) =>
    problem === null ? '' : `\n${name}: ${printable(problem)}\n`,
  );
  return `mode       ${modeText(view)}\nthreshold  ${thresholdText(view.threshold)}\n\n${table}${problems.join('')}`;
}

function showSwitched(context: CommandContext, view: UnderAttackView): void {
  context.show(view, statusText);
  const pending = view.providers.filter(({ state }) => state.startsWith('switching')).map(({ name }) => name);
  if (pending.length === 0) return;
  const wanted = view.attack === null ? 'off' : 'on';
  throw new ShoalError('provider-not-switched', `Not switched ${wanted} yet: ${pending.join(', ')}`, {
    hint: 'The controller keeps trying. To see the state: shoal under-attack',
  });
}

/** Parses a duration of at least `least` and at most a week, to milliseconds. */
function durationOf(flag: string, least: string): (text: string) => number {
  return (text) => {
    const ms = Math.round(parseDuration(text));
    if (ms >= parseDuration(least) && ms <= parseDuration('7d')) return ms;
    throw new ShoalError('argument-invalid', `${flag}: expected ${least} to 7d, found ${text}`);
  };
}

/** `shoal under-attack [status]|on|off`. */
export function addUnderAttackCommands(program: Command): void {
  const command = program
    .command('under-attack')
    .description("Switch a provider's DDoS protection on or off");
  command
    .command('status', { isDefault: true })
    .description('Show under-attack mode, its threshold and its providers')
    .action(
      action(async (context) => {
        context.show(await context.withClient((client) => client.call('under-attack.get', {})), statusText);
      }),
    );
  command
    .command('on')
    .description('Switch on the protection of all providers; exits with 6 if one has not confirmed')
    .option('--for <duration>', 'Switch off after this time (default: 1h)', durationOf('--for', '1s'))
    .action(
      action(async (context: CommandContext, flags: { readonly for?: number }) => {
        const input = flags.for === undefined ? {} : { forMs: flags.for };
        showSwitched(context, await context.withClient((client) => client.call('under-attack.start', input)));
      }),
    );
  command
    .command('off')
    .description('Switch off the protection of all providers; exits with 6 if one has not confirmed')
    .option(
      '--pause <duration>',
      "Don't switch the protection on automatically for this long, even if traffic is above the threshold (default: 15m)",
      durationOf('--pause', '0s'),
    )
    .action(
      action(async (context: CommandContext, { pause }: { readonly pause?: number }) => {
        const input = pause === undefined ? {} : { pauseMs: pause };
        showSwitched(context, await context.withClient((client) => client.call('under-attack.stop', input)));
      }),
    );
}
