import { formatList } from '../../base/text/format-list.js';
import type { Row, Tone } from '../../base/text/row.js';
import { rowWidth, span } from '../../base/text/rows.js';
import { severitySign } from '../../base/text/severity-sign.js';
import { type Chain, isCritical, type Link } from './chain.js';

const uncheckedSign = '–';

function findSign(link: Link): { readonly text: string; readonly tone: Tone } {
  if (link.state === 'broken') {
    return severitySign(isCritical(link) ? 'critical' : 'warning');
  }
  return link.state === 'proven' ? { text: '✔', tone: 'ok' } : { text: uncheckedSign, tone: 'dim' };
}

/**
 * Formats the chain as `host ✔  m1 ✔  peers ✖  membership ✔  consensus –`. If only unchecked links follow a critical
 * fault, only the first of them is shown.
 * @param width undefined for a single row
 */
export function formatChain(chain: Chain, width = Infinity): readonly Row[] {
  const links = chain.filter(({ state }) => state !== 'not-applicable');
  const isCutOff = (index: number): boolean =>
    links.slice(0, index - 1).some(isCritical) &&
    links.slice(index - 1).every(({ state }) => state === 'unchecked');
  const rows: Row[] = [];
  for (const link of links.filter((_, index) => index === 0 || !isCutOff(index))) {
    const { text, tone } = findSign(link);
    const cell = [span(`${link.label} `), span(text, tone)];
    const longer = [...(rows.at(-1) ?? []), span('  '), ...cell];
    if (rows.length > 0 && rowWidth(longer) <= width) {
      rows[rows.length - 1] = longer;
    } else {
      rows.push(cell);
    }
  }
  return rows;
}

/** Says why links were not checked, unless a finding says it, or they depend on a link that has failed. */
export function describeUnchecked(chain: Chain): string | undefined {
  const failed = chain.findIndex(isCritical);
  // While etcd is down, the links before consensus are unchecked for that very reason.
  const isDown = chain[failed]?.finding?.code === 'no-member-responds';
  const unchecked = chain
    .slice(0, failed < 0 ? undefined : failed)
    .filter(({ id }) => !isDown || id === 'host')
    .filter(({ state, finding }) => state === 'unchecked' && finding === undefined);
  const parts = [...Map.groupBy(unchecked, ({ detail }) => detail)].map(
    ([reason, alike]) => `${formatList(alike.map(({ label }) => label))} (${reason})`,
  );
  return parts.length === 0 ? undefined : `${uncheckedSign} not checked: ${parts.join('; ')}`;
}
