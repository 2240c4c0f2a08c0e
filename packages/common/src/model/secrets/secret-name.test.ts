import t from 'tap';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { validateSecretName, validateSecretValue } from './secret-name.js';

function messageOf(act: () => unknown): string {
  try {
    act();
    return '';
  } catch (thrown) {
    return ShoalError.from(thrown).message;
  }
}

t.test('names and values that may not be are told without the value', (t) => {
  for (const name of ['', 'A', '-a', 'a/b', 'a'.repeat(64), '../x']) {
    t.throws(() => validateSecretName(name), { code: 'invalid_input' }, name);
  }
  for (const name of ['a', 'backend-key', '1.b_c']) t.doesNotThrow(() => validateSecretName(name));
  const table: readonly (readonly [string, RegExp])[] = [
    ['abc', /shorter than 4 characters/],
    ['  abc\n', /shorter than 4 characters/],
    [`hunter2${'x'.repeat(524_282)}`, /larger than 512 KiB/],
    ['hunter2\0', /is not text/],
    ['hunter2\ud800', /is not text/],
  ];
  for (const [value, message] of table) {
    t.throws(() => validateSecretValue('a', value), { code: 'invalid_input', message });
    t.notMatch(
      messageOf(() => validateSecretValue('a', value)),
      'hunter2',
    );
  }
  t.doesNotThrow(() => validateSecretValue('a', 'x'.repeat(524_288)));
  t.end();
});
