import type { KnownBackup, LackingMoment } from '../../../node-core/offline/moment/save-moment.js';
import type { Salvage } from '../../../node-core/offline/open/salvage.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import { capitalize, dropPeriod } from '../../base/text/sentence.js';
import { describeSalvage } from '../../local/salvage/text.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';

interface Circumstances {
  readonly revision: number;
  /** A sentence that says why there is no WAL. */
  readonly noLog: string | undefined;
  /** True if the member's database or its WAL is damaged. */
  readonly isDamaged: boolean;
  readonly salvage: Salvage | undefined;
}

const namedDamagesMax = 3;

const presentLacks = {
  leases: "etcd's own history lacks the TTLs of leases that have ended since",
  users: "etcd's own history does not show the users and roles of that time",
} as const;

/** Says why a moment cannot be rebuilt, and what to do next. */
export function explainLack(
  lack: LackingMoment,
  { revision, noLog, isDamaged, salvage }: Circumstances,
): Text {
  const gone = isDamaged ? "the member's files are damaged" : 'etcd has compacted it';
  const stored = lack.present === undefined ? gone : presentLacks[lack.present];
  const logged = noLog ?? explainBases(lack);
  const sentences = [
    safeText(`revision ${formatNumber(revision)} cannot be rebuilt exactly: ${stored}, and ${logged}`),
    ...(salvage === undefined ? [] : describeSalvage(salvage, namedDamagesMax).damage),
  ];
  const facts = sentences.map((sentence) => `${dropPeriod(sentence)}.`).join(' ');
  return noLog === undefined ? message`${facts} ${advise(lack, revision, isDamaged)}.` : facts;
}

/** The first base that was tried is the named or the newest backup. The clauses about older bases repeat its clause. */
function explainBases({ unfit: [first, ...others], later }: LackingMoment): string {
  if (first !== undefined) {
    return others.length === 0 ? first : `${first}; ${formatCount(others.length, 'other base')} failed, too`;
  }
  const [only, ...more] = later;
  if (only === undefined) {
    return 'no backup is known to which the WAL can be applied';
  }
  return more.length === 0
    ? `${only.path} is newer than that moment`
    : `all ${later.length} known backups are newer than that moment`;
}

function advise({ related }: LackingMoment, revision: number, isDamaged: boolean): Text {
  const sorted = related.toSorted((one, other) => one.revision - other.revision);
  const nearest = sorted.findLast((backup) => backup.revision <= revision) ?? sorted[0];
  const sources = [
    'name a backup from shortly before that revision with --backups PATH',
    "try another member's WAL",
  ];
  const ways = [
    // No backup helps if the WAL is damaged after the moment.
    ...(isDamaged ? sources.toReversed() : sources),
    ...(nearest === undefined ? [] : [describeNearest(nearest)]),
  ];
  return message`${safeText(capitalize(ways.join(', ')))}, or bring back only deleted keys with ${onExamined('undelete')}`;
}

const describeNearest = ({ path, revision }: KnownBackup): string =>
  `take ${path} as it is (revision ${formatNumber(revision)})`;
