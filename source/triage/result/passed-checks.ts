import { cellWidth, wrap } from '../../base/text/cells.js';
import type { RuleId } from './finding.js';
import { type Finding, isRemark, type RuleSubject } from './finding.js';

/** The subjects in order. In each subject, the checks of these rules come first, because they say the most. */
const firstRules: Readonly<Record<RuleSubject, readonly RuleId[]>> = {
  store: [],
  members: [
    'quorum',
    'start-failure',
    'member-answers',
    'peer-connections',
    'member-errors',
    'member-count',
    'learner',
  ],
  Raft: ['leader', 'leader-stability'],
  storage: ['sql-size', 'data', 'quota', 'alarms', 'fragmentation'],
  latency: ['disk-speed', 'peer-speed'],
  processes: ['versions', 'memory', 'open-files'],
  API: ['api-server', 'etcd', 'webhooks', 'api-services'],
  control: [],
  nodes: [],
  objects: ['values', 'bypass', 'encryption', 'stored-versions'],
  TLS: ['certificates', 'certificate-files'],
};

const subjectWidth = 11;
const checksMax = 3;
const separator = '; ';

/** A line of the list. `subject` is padded to its column, and blank where a line continues. */
export interface PassedLine {
  readonly subject: string;
  readonly text: string;
}

/** True for a check that passed and has nothing to add to its title. */
export const isPassed = (finding: Finding): boolean =>
  finding.severity === 'ok' && !isRemark(finding) && !finding.ignored;

/**
 * Lists the checks that passed by subject. A subject has one line, with its first checks and the number of
 * the others, or with `isAll` a line for each check. Rules without a subject, such as the upgrade rules, are
 * left out.
 */
export function listPassedChecks(
  findings: readonly Finding[],
  width: number,
  isAll = false,
): readonly PassedLine[] {
  const room = Math.max(10, width - subjectWidth);
  return Object.entries(firstRules).flatMap(([subject, first]) => {
    const rank = ({ rule }: Finding): number => (first.includes(rule) ? first.indexOf(rule) : first.length);
    const titles = findings
      .filter((finding) => finding.group === subject && isPassed(finding))
      .toSorted((a, b) => rank(a) - rank(b))
      .map(({ title }) => title);
    return (isAll || titles.length === 0 ? titles : [joinFirst(titles, room)])
      .flatMap((text) => wrap(text, room))
      .map((text, index) => ({ subject: (index === 0 ? subject : '').padEnd(subjectWidth), text }));
  });
}

function joinFirst(titles: readonly string[], width: number, count = checksMax): string {
  const more = titles.length - count;
  const text = titles.slice(0, count).join(separator) + (more > 0 ? ` (+${more})` : '');
  return count === 1 || cellWidth(text) <= width ? text : joinFirst(titles, width, count - 1);
}
