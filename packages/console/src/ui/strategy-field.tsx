import type { RolloutStrategy } from '@shoal/common';
import { capitalized, strategyWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { canaryText } from '../data/lib/rollout-words.js';
import { SelectField } from './select-field.js';

const strategies: readonly RolloutStrategy[] = ['one-by-one', 'batches', 'canary', 'all-at-once'];

interface StrategyFieldProps {
  /** undefined: the strategy in the spec. */
  readonly value: RolloutStrategy | undefined;
  readonly onChange: (value: RolloutStrategy | undefined) => void;
  /** Label of the option that keeps the spec's strategy. */
  readonly specDefault: string;
}

/** Selects the strategy of a single rollout. */
export function StrategyField({ value, onChange, specDefault }: StrategyFieldProps): JSX.Element {
  const choose = (chosen: string) => onChange(strategies.find((strategy) => strategy === chosen));
  return (
    <SelectField
      label="Strategy"
      options={[
        ['', specDefault],
        ...strategies.map((one) => [one, capitalized(strategyWords(one))] as const),
      ]}
      value={value ?? ''}
      onChange={choose}
      hint={
        value === undefined
          ? 'You can choose another strategy for this rollout only'
          : 'Overrides the spec for this rollout only. Batch and canary sizes still come from the spec.'
      }
    />
  );
}

type ChoiceProps = Omit<StrategyFieldProps, 'specDefault'> & {
  /** `promoteAfter`: as for `canaryText`. */
  readonly inSpec: { readonly strategy: RolloutStrategy; readonly promoteAfter: string | undefined };
};

/** The same where the spec's settings are known. It says if the rollout will wait after a canary. */
export function StrategyChoice({ inSpec: { strategy, promoteAfter }, ...field }: ChoiceProps): JSX.Element {
  return (
    <>
      <StrategyField {...field} specDefault={`As in the spec: ${strategyWords(strategy)}`} />
      {(field.value ?? strategy) === 'canary' && <p>{canaryText(promoteAfter)}</p>}
    </>
  );
}
