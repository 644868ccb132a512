import { cellWidth } from '../../../base/text/cells.js';
import { clockTime, formatNumber } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { type Discontinuity, describeDiscontinuity } from '../../../etcd/client/continuity/discontinuity.js';
import type { LogEdge, LoggedMark } from '../log-entry.js';

interface MarkText {
  readonly tone: Tone;
  /** The same message from long to short. The first text that fits is shown. */
  readonly texts: readonly string[];
}

const hostOf = (endpoint: string): string => endpoint.replace(/^https?:\/\//, '');

function edgeTexts({ revision, sinceMs, limit }: LogEdge): readonly string[] {
  const time = sinceMs === undefined ? '' : `about ${clockTime(sinceMs).slice(0, 5)}, `;
  const reach = `back to ${time}rev ${formatNumber(revision + 1)}`;
  return limit === undefined
    ? [`${reach}; scroll up in Watch for more`, reach]
    : [`${reach}: ${limit}`, limit];
}

function startedTexts({
  since,
  revision,
  isFile,
}: Extract<LoggedMark, { kind: 'started' }>): readonly string[] {
  if (isFile === true) {
    return [`the file ends at rev ${formatNumber(revision)}`];
  }
  if (since === undefined) {
    return [`watching from rev ${formatNumber(revision + 1)} on`];
  }
  const from = `from rev ${formatNumber(since)} on`;
  return [`watching ${from}, up to rev ${formatNumber(revision)} read again`, `watching ${from}, read again`];
}

export function summarizeReset(found: Discontinuity): string {
  const { kind, seenRevision, revision } = found;
  const [before, now] = [formatNumber(seenRevision), formatNumber(revision)];
  if (kind === 'unknown') {
    // The watch resumes where it was, so these revisions are no gap: their changes follow the mark.
    return found.reason === 'permissions'
      ? 'new permissions, changes may be missing'
      : `history not verified: rev was ${before}, now ${now}`;
  }
  return `${revision < seenRevision ? 'revision went back' : 'history replaced, rev'} from ${before} to ${now}`;
}

function markText(mark: LoggedMark): MarkText {
  switch (mark.kind) {
    case 'started':
      return { tone: 'dim', texts: startedTexts(mark) };
    case 'edge':
      return { tone: 'dim', texts: edgeTexts(mark) };
    case 'history':
      return { tone: 'accent', texts: [mark.text] };
    case 'reset': {
      const { discontinuity: found, atMs } = mark;
      const brief = summarizeReset(found);
      const texts = [
        describeDiscontinuity(found),
        ...(found.kind === 'broken' ? [`${brief}: a restore, or another etcd`] : []),
        brief,
      ];
      return {
        tone: found.kind === 'broken' ? 'critical' : 'dim',
        texts: [...texts.map((text) => `${clockTime(atMs)} ${text}`), brief],
      };
    }
    case 'cut':
      return { tone: 'warning', texts: [`cut: ${mark.reason}`] };
    case 'reconnected': {
      const lost = mark.nothingLost ? ', nothing lost' : '';
      const at = `at rev ${formatNumber(mark.revision)}${lost}`;
      return {
        tone: mark.nothingLost ? 'dim' : 'warning',
        texts: [`reconnected to ${hostOf(mark.endpoint)} ${at}`, `reconnected ${at}`],
      };
    }
    case 'hole': {
      const lost = `revs ${formatNumber(mark.fromRevision)} to ${formatNumber(mark.toRevision)} are lost`;
      const why = mark.reason === undefined ? [] : [`${lost}: compacted. ${mark.reason}`];
      return {
        tone: 'critical',
        texts: [...why, `${lost}: compacted before they came`, `${lost} (compacted)`],
      };
    }
  }
}

/** Draws an event of the watch itself, such as a gap, for a list of changes. */
export function markRow(mark: LoggedMark, width: number): Row {
  const { tone, texts } = markText(mark);
  const marked = texts.map((text) => `┄┄ ${safeText(text)} ┄┄`);
  return [span(marked.find((text) => cellWidth(text) <= width) ?? marked.at(-1) ?? '', tone)];
}
