import type { RolloutStrategy } from '@shoal/common';
import { capitalized, strategyWords } from '@shoal/common/words';
import type { JSX } from 'preact';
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
