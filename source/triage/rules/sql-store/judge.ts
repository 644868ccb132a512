/** The rules about a store without Raft. None of the etcd rules applies to it. */

import { byteSize, formatAge, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { controlUnits } from '../../../etcd/distributions/steps/operations.js';
import { showJournal, showService } from '../../../etcd/distributions/supervisors/unit.js';
import { findFailure } from '../../../host/probe-result.js';
import { hostCommand, onExamined } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { lacksInodes, usableBytes } from '../../evidence/disk/disk-space.js';
import { formatFacts } from '../../evidence/facts.js';
import { backlogRevisions, describeSqlSize, nameStore } from '../../evidence/sql-store/store.js';
import { buildLastingTitle, buildTitle } from '../../evidence/title.js';
import type { Severity } from '../../result/severity.js';
import { describeFailures } from '../cluster/silent-members.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { showUsage } from '../steps/view-commands.js';

const responseCodes = {
  'sql-store-down': {
    severities: ['critical'],
    when: 'kine does not respond.',
  },
  'sql-endpoint-down': {
    severities: ['warning'],
    when: 'One of several endpoints does not respond.',
  },
  'sql-database-unreadable': {
    severities: ['critical'],
    when: 'kine responds, but a request to count all keys fails.',
  },
  'sql-no-writes': {
    severities: ['warning'],
    when: 'kine serves reads, but Kubernetes has stopped writing to it.',
    threshold: 'No Lease has been renewed for 45 s.',
  },
} satisfies Codes;
const diskCodes = {
  'sql-disk-almost-full': {
    severities: ['critical'],
    when: 'The disk of the SQLite database is almost full.',
    threshold: 'Less than 128 MB is free.',
  },
  'sql-inodes-exhausted': {
    severities: ['critical'],
    when: 'The disk of the SQLite database has almost no free inodes.',
    threshold: 'Fewer than 16 inodes are free.',
  },
  'sql-no-space-for-copy': {
    severities: ['warning'],
    when: 'The disk of the SQLite database has no room for a copy of the database.',
  },
} satisfies Codes;
type ResponseVerdict = Verdict<keyof typeof responseCodes>;

export const sqlStoreRules = [
  defineRule({
    id: 'sql-store',
    scope: 'sql-store',
    subject: 'store',
    section: 'kine',
    codes: responseCodes,
    judge: (evidence: ClusterEvidence) => [judgeResponse(evidence)],
  }),
  defineRule({
    id: 'sql-disk',
    scope: 'sql-store',
    subject: 'storage',
    section: 'kine',
    codes: diskCodes,
    judge: judgeDisk,
  }),
  defineRule({
    id: 'sql-compaction',
    scope: 'sql-store',
    subject: 'store',
    section: 'kine',
    codes: {
      'sql-compaction-behind': {
        severities: ['warning'],
        when: 'Compaction does not keep up with the writes.',
        threshold: '10,000 uncompacted revisions are older than an hour.',
      },
    },
    judge: judgeCompaction,
  }),
  defineRule({
    id: 'sql-size',
    scope: 'sql-store',
    subject: 'storage',
    section: 'kine',
    codes: {
      'sql-database-large': {
        severities: ['warning'],
        when: 'The database is large, and kine has no quota that would limit it.',
        threshold: 'The database uses 2 GB.',
      },
      'sql-wal-large': {
        severities: ['warning'],
        when: "SQLite's `-wal` file is large.",
        threshold: 'The file has reached 1 GB.',
      },
    },
    judge: (evidence: ClusterEvidence) =>
      [judgeSize(evidence), judgeWal(evidence)].filter((verdict) => verdict !== undefined),
  }),
];

function judgeResponse(evidence: ClusterEvidence): ResponseVerdict {
  const { quorumRead, members, host } = evidence;
  const name = nameStore(evidence);
  const silent = members.filter(({ status }) => !status.known);
  if (quorumRead.known && silent.length === 0) {
    return judgeDatabase(evidence);
  }
  const store = host?.sqlStore;
  const database = store?.databaseFile === undefined ? ', and that it reaches its database' : '';
  const isPartial = quorumRead.known && silent.length < members.length;
  return {
    severity: isPartial ? 'warning' : 'critical',
    code: isPartial ? 'sql-endpoint-down' : 'sql-store-down',
    title: isPartial ? `an endpoint of ${name} does not respond` : `${name} does not respond`,
    why: 'an API server that uses it can neither read nor write objects; running containers continue',
    evidence: silent.length > 0 ? describeFailures(silent) : (findFailure(quorumRead) ?? ''),
    ...(store === undefined
      ? { next: `on its host, check the service that runs ${name}, such as k3s${database}` }
      : {
          next: `${store.distribution} runs ${name}: check that service${database}`,
          commands: showService(store.unit),
        }),
  };
}

/** Kubernetes renews its Leases at least every 10 seconds. */
const idleMaxMs = 45_000;

/** The store responds to small reads also if its database is damaged or locked. */
function judgeDatabase(evidence: ClusterEvidence): ResponseVerdict {
  const name = nameStore(evidence);
  const history = evidence.sqlStore?.history;
  const unit = evidence.host?.sqlStore?.unit;
  const commands = unit === undefined ? [] : [showJournal(unit)];
  if (history?.known === false && history.why.reason === 'failed') {
    return {
      severity: 'critical',
      code: 'sql-database-unreadable',
      title: `${name} cannot read its database`,
      why: 'the API server cannot list the objects that are affected',
      evidence: safeText(history.why.message),
      next: 'read the log of its service. If the database is malformed, stop the service, copy the directory of the database, and restore a backup',
      commands,
    };
  }
  const idleMs = history?.known === true ? (history.value.idleMs ?? 0) : 0;
  return idleMs < idleMaxMs
    ? reportOk(`${name} responds`)
    : {
        severity: 'warning',
        code: 'sql-no-writes',
        ...buildLastingTitle(`${name} serves reads, but Kubernetes has not written`, formatAge(idleMs)),
        why: 'either every write fails, or no API server runs. kubectl may still show objects',
        evidence: 'the age of the newest Lease, by the clock of this host',
        next: 'look for "database is locked" in the log of its service: a slow disk causes that, and so does another program that has the database open',
        commands,
      };
}

const freeBytesMin = 128_000_000;

function judgeDisk({ host }: ClusterEvidence): readonly Verdict<keyof typeof diskCodes>[] {
  const files = host?.sqlStore?.files;
  if (files?.known === false) {
    return [reportUnknown('database file and disk space', safeText(files.why.message))];
  }
  const disk = files?.value.disk;
  if (files === undefined || disk === undefined) {
    return [];
  }
  const report = (severity: Severity, code: keyof typeof diskCodes, title: string) => ({
    why: 'when the disk is full every write fails, and so does the compaction that would free space',
    evidence: `${byteSize(usableBytes(disk))} free for ${safeText(disk.directory)}`,
    next: 'enlarge the file system, or remove other files from it, such as logs and unused images. Never remove the -wal file of the database: it holds the newest writes',
    commands: [hostCommand('df', '-h', disk.directory)],
    severity,
    code,
    title,
  });
  if (usableBytes(disk) < freeBytesMin) {
    return [report('critical', 'sql-disk-almost-full', 'the disk of the database is almost full')];
  }
  if (lacksInodes(disk)) {
    return [
      {
        ...report('critical', 'sql-inodes-exhausted', 'the disk of the database has almost no free inodes'),
        evidence: `${formatNumber(disk.inodes?.free ?? 0)} inodes free for ${safeText(disk.directory)}`,
        commands: [hostCommand('df', '-i', disk.directory)],
      },
    ];
  }
  return usableBytes(disk) < files.value.databaseBytes
    ? [
        {
          ...report('warning', 'sql-no-space-for-copy', 'the disk has no space for a copy of the database'),
          why: 'a backup needs that space, and so does the VACUUM that shrinks the file',
        },
      ]
    : [reportOk(`${byteSize(usableBytes(disk))} free on its disk`)];
}

/** Compaction runs every 5 minutes, and drops what is older than its last run. */
const backlogAgeMaxMs = 3_600_000;

function judgeCompaction({ sqlStore, host }: ClusterEvidence): readonly Verdict<'sql-compaction-behind'>[] {
  const history = sqlStore?.history;
  if (history?.known !== true) {
    return history === undefined || history.why.reason === 'failed'
      ? []
      : [reportUnknown('compaction', safeText(history.why.message))];
  }
  const { revisions, backlogAgeMs } = history.value;
  const kept = `${formatCount(revisions, 'revision')} of history`;
  if (revisions > backlogRevisions && backlogAgeMs === undefined) {
    return [
      reportUnknown('compaction', [kept, 'their age is unknown, because no Kubernetes Lease shows it']),
    ];
  }
  if (backlogAgeMs === undefined || backlogAgeMs < backlogAgeMaxMs) {
    return [reportOk(kept)];
  }
  const unit = host?.sqlStore?.unit;
  return [
    {
      severity: 'warning',
      code: 'sql-compaction-behind',
      ...buildTitle('compaction does not keep up', kept),
      why: 'every old version stays a row, so the database grows and every list gets slower',
      evidence: [
        `at least ${formatNumber(backlogRevisions)} of them are older than ${formatAge(backlogAgeMs)}`,
        'compaction normally keeps about 10 minutes',
      ],
      next: 'the first compaction comes up to 10 minutes after a start. If the service has run for longer, look for "Compact failed" in its log: a slow disk and a flood of writes are the usual causes',
      commands: [
        ...(unit === undefined
          ? []
          : [hostCommand('journalctl', '-u', unit, '-n', '20', '--grep', 'compact')]),
        onExamined('top'),
      ],
    },
  ];
}

/** kine has no quota, so the warning begins at about etcd's default quota. */
const usedBytesMax = 2_000_000_000;

function judgeSize(evidence: ClusterEvidence): Verdict<'sql-database-large'> | undefined {
  const usedBytes = findRespondingMembers(evidence)[0]?.status.dbSize ?? 0;
  const size = describeSqlSize(evidence);
  if (size === undefined || usedBytes < usedBytesMax) {
    return size === undefined ? undefined : reportOk(formatFacts(size));
  }
  return {
    severity: 'warning',
    code: 'sql-database-large',
    ...buildTitle('the database is large', byteSize(usedBytes)),
    why: `${nameStore(evidence)} has no quota, so it grows until the disk is full, and lists and compaction get slower`,
    evidence: size,
    next: 'see which objects fill the database, and delete unneeded objects with kubectl. If the objects are much smaller than the database, old versions fill it',
    commands: [showUsage],
  };
}

/** SQLite moves the WAL into the database at about 4 MB, unless a reader still needs it. */
const walBytesMax = 1_000_000_000;

function judgeWal({ host }: ClusterEvidence): Verdict<'sql-wal-large'> | undefined {
  const { files, databaseFile = '', unit = '' } = host?.sqlStore ?? {};
  if (files?.known !== true || files.value.walBytes < walBytesMax) {
    return undefined;
  }
  return {
    severity: 'warning',
    code: 'sql-wal-large',
    ...buildTitle('the WAL of the database is large', byteSize(files.value.walBytes)),
    why: 'long queries have kept SQLite from completing its checkpoints. The file does not shrink while the service runs',
    evidence: `the size of ${safeText(databaseFile)}-wal`,
    next: 'never remove that file: it holds the newest writes. A restart of the service empties it, and interrupts the API server for that time',
    commands: [controlUnits('restart', [unit])],
  };
}
