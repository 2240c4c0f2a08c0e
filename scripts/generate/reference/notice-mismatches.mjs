const lacking = (wanted, present) => wanted.filter((one) => !present.includes(one));

/** Whether the sources have a code whole, or as a template such as `rollout-${status}` and its ending. */
function isRaised(code, sources) {
  if (sources.includes(`'${code}'`)) return true;
  return [...code.matchAll(/-/g)].some(
    ({ index }) =>
      sources.includes(`\`${code.slice(0, index)}-\${`) && sources.includes(`'${code.slice(index + 1)}'`),
  );
}

function misquoted(where, quotes, sources) {
  const parts = quotes.flatMap((quote) => quote.split(/[…|]/)).map((part) => part.trim());
  return lacking(parts, sources).map((part) => `${where}: no source has the text "${part}"`);
}

/** Where the reference of notices and the product disagree, a sentence for each. */
export function noticeMismatches({ entries, codes, alerts, rules, sources, services, warningBlueprints }) {
  const documented = entries.map(([code]) => code);
  const linkedRules = entries.flatMap(([, entry]) => entry.rules ?? []);
  const folders = services.map(({ from }) => from);
  return [
    ...lacking([...new Set([...codes, ...alerts])], documented).map((code) => `${code} has no entry`),
    ...lacking(documented, codes).map((code) => `${code} isn't a NoticeCode`),
    ...codes.filter((code) => !isRaised(code, sources)).map((code) => `nothing raises ${code}`),
    ...lacking(rules, linkedRules).map((rule) => `no entry lists the Prometheus rule ${rule}`),
    ...lacking(linkedRules, rules).map((rule) => `there is no Prometheus rule ${rule}`),
    ...entries.flatMap(([code, { shows, means, remedy }]) =>
      shows?.length && means && remedy
        ? misquoted(code, shows, sources)
        : `${code} needs shows, means and remedy`,
    ),
    ...lacking(warningBlueprints, folders).map((folder) => `the warnings of ${folder} aren't listed`),
    ...services.flatMap((one) => misquoted(one.title, Object.keys(one.warnings), one.sources)),
  ];
}
