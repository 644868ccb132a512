import type { KnownBackup, LackingMoment } from '../../../node-core/offline/moment/save-moment.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';

interface Circumstances {
  readonly revision: number;
  /** A sentence that says why there is no log. */
  readonly noLog: string | undefined;
  /** True if the member's database is damaged. */
  readonly isDamaged: boolean;
}

const presentLacks = {
  leases: "etcd's own history lacks the TTLs of leases that have ended since",
  users: "etcd's own history does not show the users and roles of then",
} as const;

/** Says why a moment cannot be rebuilt, and what to do next. Safe text. */
export function explainLack(lack: LackingMoment, { revision, noLog, isDamaged }: Circumstances): string {
  const gone = isDamaged ? "the member's database is damaged" : 'etcd has compacted it';
  const stored = lack.present === undefined ? gone : presentLacks[lack.present];
  const logged = noLog === undefined ? `${explainBases(lack)}. ${advise(lack, revision)}` : dropPeriod(noLog);
  return safeText(`revision ${formatNumber(revision)} cannot be rebuilt exactly: ${stored}, and ${logged}.`);
}

/** The first base that was tried is the named or the newest one. The clauses about older ones repeat it. */
function explainBases({ unfit: [first, ...others], later }: LackingMoment): string {
  if (first !== undefined) {
    return others.length === 0 ? first : `${first}; ${formatCount(others.length, 'other base')} failed, too`;
  }
  const [only, ...more] = later;
  if (only === undefined) {
    return 'no backup is known to which the log can be applied';
  }
  return more.length === 0
    ? `${only.path} is newer than that moment`
    : `all ${later.length} known backups are newer than that moment`;
}

function advise({ related }: LackingMoment, revision: number): string {
  const sorted = related.toSorted((one, other) => one.revision - other.revision);
  const nearest = sorted.findLast((backup) => backup.revision <= revision) ?? sorted[0];
  const ways = [
    'Name a backup from shortly before it with --backups PATH',
    "try another member's log",
    ...(nearest === undefined ? [] : [describeNearest(nearest)]),
  ];
  return `${ways.join(', ')}, or bring back only deleted keys with etcdscope undelete`;
}

const describeNearest = ({ path, revision }: KnownBackup): string =>
  `take ${path} as it is (revision ${formatNumber(revision)})`;
