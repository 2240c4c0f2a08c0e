import t from 'tap';
import { cleanHost, cleanText } from './typed-text.js';

t.test('pasted spaces and invisible characters are removed', async (t) => {
  t.equal(cleanText('\ufeff \u00a0shop\u200b\u200d\t\r\n'), 'shop');
  t.equal(cleanText('\u202atwo\u202fwo\u00adrds\u202c'), 'two words');
  for (const text of ['Grüße', 'می\u200cخواهم', '👩\u200d💻', 'a  b\nc']) t.equal(cleanText(text), text);
});

t.test('international host names become Punycode, wherever they are in an address', async (t) => {
  for (const form of ['#', '*.#', '#:8443', 'jörg@#', 'https://ü:ä@#:1/ü,ä?ö', 'a.example, #,#\n#'])
    t.equal(
      cleanHost(` ${form.replaceAll('#', 'Bücher.example')}\u00a0`),
      form.replaceAll('#', 'xn--bcher-kva.example'),
    );
  t.equal(cleanHost('例え。テスト'), 'xn--r8jz45g.xn--zckzah');
  t.equal(cleanHost('straße.example'), 'xn--strae-oqa.example');
});

t.test('other addresses, and invalid names, stay as they are', async (t) => {
  for (const text of ['', '*', 'Shop.Example', '10.1', '[::1]:80', '10.0.0.0/8', '/bücher', 'bü<cher'])
    t.equal(cleanHost(text), text);
});
