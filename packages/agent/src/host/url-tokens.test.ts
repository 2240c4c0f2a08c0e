import t from 'tap';
import { hideUrlTokens } from './url-tokens.js';

/** `<…>` marks what must be hidden. */
function check(cases: readonly string[]): void {
  for (const marked of cases)
    t.equal(hideUrlTokens(marked.replace(/[<>]/g, '')), marked.replace(/<.*?>/g, '[hidden]'), marked);
}

check([
  '/reset?token=<a>&page=2',
  '/users/password/edit?reset_password_token=<x-Y_z>',
  '/wp-login.php?action=rp&key=<Zk3jd8sLq>&login=ann',
  '/oauth2/callback?code=<4%2F0Adeu>&state=a:b',
  '/a.zip?X-Amz-Expires=60&X-Amz-Signature=<ab12>&sig=<c%3D>',
  '/login?user%5Bpassword%5D=<a%26b>&user[pin]=<1>&apiKey=<sk_live>',
  '/cart;jsessionid=<A1>',
  'https://a.example/#access_token=<a.b.c>&expires_in=60',
  '/in?t=<eyJhbGciOiJIUzI1NiJ9.e30.x>&u=<9f86d081884c7d659a2feaa0c55ad015>',
  '/login?next=%2Freset%3Fa%3D1%26token%3D<abc>%26b%3D2&c=3',
  '/login?next=%2Fin%3Fnext%3D%252Freset%253Ftoken%253D<abc>',
  '/login?next=/reset?token=<abc>&c=3',
  '/a?b=1;token=<abc>',
]);

check([
  String.raw`{"path":"\/r?token=<a\/b==>","referer":"https:\/\/a\/?code=<123456>","status":"200"}`,
  String.raw`{"url":"/r?a=1\u0026token=<abc>\u0026b=2","java":"/r?token\u003d<abc\u003d>"}`,
  String.raw`{"msg":"GET \"/r?token=<abc>\" failed","path":"/r?token=<abc>\\"}`,
  'request: "GET /r?token=<abc> HTTP/1.1", referrer: "http://a/?a=1&amp;secret=<abc>"',
  '/r?key=[secret api]&token=<a[secret api]b>',
]);

check([
  '/search?q=internationalization+of+tokens&page=2&country_code=DE&key=name&author=ann&keyword=abcdefgh',
  '/orders?id=0b1c9f0e-6a53-4a7e-9d1b-3c2f8e7a6d54&from=2027-01-08T10:00:00Z&n=123456789012345678901234',
  '/r?token=&passenger=2',
  'level=info token=kept contentType="text/html; charset=utf-8"',
]);

t.test('a line full of parameters is read in one pass', async (t) => {
  for (const part of ['?a', '?a=', '%3Fa%3D', '[secret ', '\\', ';a=%3F', 'a']) {
    const line = `?a=${part.repeat(65_536 / part.length)}`;
    t.type(hideUrlTokens(line), 'string', part);
  }
});
