import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { createRedactor, parseLine } from '@shoal/common';
import { type NeedName, needs } from '@shoal/common/testing/needs';
import t from 'tap';

// Real programs write a secret, which they get in the variable S, into log lines. None of it may be left.

const secrets = ['k3y<Zq>&Wx/Vu', `Qw'er"ty\\Zx+=`, 'Pässwörd→😀Zq', 'Zq\u2028Wx\tVu\x7fKm', 'Zq???>>>Wx~~~'];

const goProgram = `package main
import ("encoding/json"; "fmt"; "html"; "log/slog"; "os")
func main() {
  s := os.Getenv("S")
  inner, _ := json.Marshal(map[string]string{"msg": s})
  outer, _ := json.Marshal(map[string]string{"msg": string(inner)})
  fmt.Printf("%s\\n%s\\nmsg=%q\\nmsg=%+q\\n%s\\n", inner, outer, s, s, html.EscapeString(s))
  slog.New(slog.NewJSONHandler(os.Stdout, nil)).Info(s)
  slog.New(slog.NewTextHandler(os.Stdout, nil)).Info(s)
}`;
const go = join(t.testdir({ 'main.go': goProgram }), 'main.go');

const writers: Partial<Record<NeedName, readonly string[]>> = {
  go: ['go', 'run', go],
  php: [
    'php',
    '-r',
    `$s = getenv('S'); $j = fn ($v, $f = 0) => json_encode(['msg' => $v], $f) . "\\n";
    echo $j($s), $j($s, JSON_HEX_TAG | JSON_HEX_AMP | JSON_HEX_APOS | JSON_HEX_QUOT), $j($s, JSON_UNESCAPED_UNICODE),
      $j(base64_encode($s)), $j($j($s)), $j(urlencode($s)), $j(htmlspecialchars($s)), var_export($s, true), "\\n";`,
  ],
  python3: [
    '/usr/bin/python3',
    '-Xutf8',
    '-c',
    `import html, json, os, urllib.parse
s = os.environ['S']
for v in (s, repr(s), ascii(s), repr(s.encode()), html.escape(s), json.dumps(s), urllib.parse.quote(s)):
    print(json.dumps({'msg': v}))
    print(json.dumps({'msg': v}, ensure_ascii=False))`,
  ],
  ruby: [
    'ruby',
    '-rjson',
    '-e',
    `s = ENV['S'].dup.force_encoding('UTF-8')
    puts JSON.generate(msg: s), JSON.generate({ msg: s }, ascii_only: true), s.inspect, s.dump`,
  ],
  jq: [
    'jq',
    '-nac',
    '{ msg: env.S }, { msg: (env.S | @html) }, { msg: (env.S | @json) }, { msg: (env.S | @uri) }',
  ],
};

for (const [name, [program = '', ...words]] of Object.entries(writers)) {
  t.test(name, { skip: needs(name as NeedName), timeout: 120_000 }, async (t) => {
    for (const value of secrets) {
      const redactor = createRedactor([{ name: 'key', value }]);
      const output = execFileSync(program, words, { env: { ...process.env, S: value }, encoding: 'utf8' });
      const lines = output.trimEnd().split('\n');
      t.ok(lines.length >= 4);
      const leaks = lines.flatMap((line) => {
        const shown = redactor.text(line);
        const fields = (['json', 'logfmt'] as const).map((parser) => parseLine(parser, shown, 0).fields);
        const isHidden =
          shown.includes('[secret key]') && !/Z[qx]|Wx|Qw|k3y/.test(JSON.stringify([shown, fields]));
        const isStillJson = !line.startsWith('{') || fields[0]?.['msg']?.includes('[secret key]');
        return isHidden && isStillJson ? [] : shown;
      });
      t.strictSame(leaks, [], encodeURI(value));
      // A line can be cut anywhere. What is kept must not have the secret's start.
      const starts = lines.flatMap((line) =>
        Array.from(line, (_, end) => line.slice(0, end))
          .map((cut) => redactor.text(cut.slice(0, redactor.whole(cut))))
          .filter((kept) => kept.includes(value.slice(0, 2))),
      );
      t.strictSame(starts, [], 'also in a cut line');
    }
  });
}
