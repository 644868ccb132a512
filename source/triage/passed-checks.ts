import { cellWidth, wrap } from '../base/text/cells.js';
import { type Finding, isRemark, type RuleId } from './finding.js';
import type { KubernetesRule } from './kubernetes/judge.js';

/** The subject of each rule. Subjects are listed in this order, and so are their checks: the most telling first. */
const subjects: Readonly<Record<RuleId | KubernetesRule, string>> = {
  'sql-store': 'store',
  'sql-compaction': 'store',
  'sql-size': 'storage',
  'sql-disk': 'storage',
  quorum: 'members',
  'start-failure': 'members',
  'member-answers': 'members',
  'peer-connections': 'members',
  'member-errors': 'members',
  'member-count': 'members',
  learner: 'members',
  endpoints: 'members',
  'left-over-members': 'members',
  'split-brain': 'members',
  'same-cluster': 'members',
  'host-configuration': 'members',
  leader: 'Raft',
  'leader-stability': 'Raft',
  'raft-lag': 'Raft',
  'apply-lag': 'Raft',
  proposals: 'Raft',
  data: 'storage',
  quota: 'storage',
  alarms: 'storage',
  fragmentation: 'storage',
  'disk-space': 'storage',
  backups: 'storage',
  'backup-store': 'storage',
  'disk-speed': 'latency',
  'peer-speed': 'latency',
  'response-times': 'latency',
  'slow-requests': 'latency',
  versions: 'processes',
  memory: 'processes',
  'open-files': 'processes',
  'crash-loop': 'processes',
  metrics: 'processes',
  'api-server': 'API',
  etcd: 'API',
  webhooks: 'API',
  'api-services': 'API',
  'static-pods': 'API',
  controllers: 'control',
  namespaces: 'control',
  'certificate-requests': 'control',
  nodes: 'nodes',
  'system-pods': 'nodes',
  values: 'objects',
  bypass: 'objects',
  encryption: 'objects',
  'stored-versions': 'objects',
  floods: 'objects',
  'large-objects': 'objects',
  coverage: 'objects',
  reading: 'objects',
  certificates: 'TLS',
  'certificate-files': 'TLS',
  'host-certificates': 'TLS',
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
export const isPassed = (finding: Finding<string>): boolean =>
  finding.severity === 'ok' && !isRemark(finding);

/**
 * Lists the checks that passed by subject. A subject has one line, with its first checks and the number of the others,
 * or with `isAll` a line for each check. Rules without a subject, such as those of an upgrade, are left out.
 */
export function listPassedChecks(
  findings: readonly Finding<string>[],
  width: number,
  isAll = false,
): readonly PassedLine[] {
  const byRule = Map.groupBy(findings.filter(isPassed), ({ rule }) => rule);
  const checks = Object.entries(subjects).flatMap(([rule, subject]) =>
    (byRule.get(rule) ?? []).map(({ title }) => ({ subject, title })),
  );
  const room = Math.max(10, width - subjectWidth);
  return [...Map.groupBy(checks, ({ subject }) => subject)].flatMap(([subject, group]) => {
    const titles = group.map(({ title }) => title);
    return (isAll ? titles : [joinFirst(titles, room)])
      .flatMap((text) => wrap(text, room))
      .map((text, index) => ({ subject: (index === 0 ? subject : '').padEnd(subjectWidth), text }));
  });
}

function joinFirst(titles: readonly string[], width: number, count = checksMax): string {
  const more = titles.length - count;
  const text = titles.slice(0, count).join(separator) + (more > 0 ? ` (+${more})` : '');
  return count === 1 || cellWidth(text) <= width ? text : joinFirst(titles, width, count - 1);
}
