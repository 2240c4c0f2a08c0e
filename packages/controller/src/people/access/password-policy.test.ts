import t from 'tap';
import { refusal } from './access.test.support.js';
import { commonPasswords } from './generated/common-passwords.js';
import { hashPassword, verifyPassword } from './password.js';
import { checkPassword } from './password-policy.js';

const names = { user: 'Maria', cluster: 'harbor' };
const longest = `${'tide '.repeat(51)}!`;

t.test('passwords that are easy to guess are refused', async (t) => {
  const refused = {
    'password-too-short': ['', 'eleven char', '🐟🐠🐡🦈🐙🦑'],
    'password-too-long': [`${longest}!`],
    'password-like-name': ['maria-2026-may', 'Harbor2026!!', 'SHOAL-admin-1'],
    'password-common': ['Password1234', '1q2w3e4r5t6y', 'ö'.repeat(30), 'tide-tide-tide-'],
  };
  for (const [reason, passwords] of Object.entries(refused))
    for (const password of passwords)
      await t.rejects(checkPassword(password, names), refusal(reason), password);
  t.ok(commonPasswords.split(' ').length > 3000);
});

t.test('any characters are allowed, and all of them count', async (t) => {
  for (const password of [
    '830571946203',
    '七匹のニシンが一列に並んでいる',
    'a shoal of seven herrings',
    longest,
  ])
    await t.resolves(checkPassword(password, names));
  t.equal(await verifyPassword(`${longest}!`, await hashPassword(longest)), false);
});
