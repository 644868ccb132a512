import type { LogHistory } from '../../../../node-core/offline/history/log-history.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { ThreadedHistory } from '../../../../source/local/history/threaded-history.js';
import { eventuallySucceeds } from '../../../support/eventually.js';
import type { SeededRandom } from '../../../support/seeded-random.js';
import { bytes } from '../../../support/wire/requests.js';
import { logDirectoryOf, readEntries } from '../judge/entries.js';
import { judgeRecent, judgeWhole, type Trial } from '../judge/history.js';
import { quote } from '../judge/key-values.js';
import { findNamed, findPlaceable } from '../judge/knowable.js';
import { type Act, judgeMarks } from '../judge/marks.js';
import { type Case, hear } from '../outcome.js';
import type { Truth } from '../truth.js';
import { operatorName } from './members.js';
import { bypassKey } from './play.js';

export interface Defendant {
  readonly name: string;
  readonly directory: string;
  readonly client: EtcdClient;
  /** True if the client reads the directory's files, not a running member. */
  readonly isServed?: boolean;
}

export interface Record {
  readonly truth: Truth;
  readonly acts: readonly Act[];
  readonly backupPath: string;
  /** Waits until the truth has all that was written before the call. */
  catchUp(): Promise<unknown>;
}

const knownShareMin = 0.999;
const recentRevisions = 200;

/** Judges the logs of a control plane's members. */
export class Court {
  readonly cases: Case[] = [];
  readonly #record: Record;
  readonly #random: SeededRandom;
  readonly #samples: number;

  constructor(record: Record, random: SeededRandom, samples: number) {
    this.#record = record;
    this.#random = random;
    this.#samples = samples;
  }

  /** Judges the newest revisions, while the cluster writes. */
  async judgeMeanwhile(name: string, member: Defendant, history: LogHistory): Promise<void> {
    const trial = await this.#prepare(member, history, Number.POSITIVE_INFINITY);
    const failures = () =>
      judgeRecent({ ...trial, samples: 2 }, Math.max(1, trial.revision - recentRevisions));
    const named = `${member.name}, ${name}, at revision ${trial.revision}`;
    this.cases.push(
      await hear(named, false, async () => ({ failures: await failures(), knowable: 0, missing: [] })),
    );
  }

  /** Judges all of a member's log, and again with the backup if the log lacks its beginning. */
  async judgeMember(member: Defendant): Promise<void> {
    const { truth, acts, backupPath } = this.#record;
    const entries = readEntries(logDirectoryOf(member.directory));
    const knowable = findNamed(entries, truth);
    const backup = acts.find(({ kind }) => kind === 'backup')?.window;
    const isWhole = entries[0]?.index === 1;
    const reachesBackup = backup !== undefined && knowable.fromRevision <= backup.fromRevision;
    for (const backups of isWhole ? [[]] : [[], [backupPath]]) {
      const backupRevision =
        backups.length > 0 && reachesBackup ? backup.toRevision : Number.POSITIVE_INFINITY;
      const history = openHistory(member, backups);
      const trial = await this.#prepare(member, history, isWhole ? 1 : backupRevision);
      const name = `${member.name} from entry ${entries[0]?.index}${backups.length > 0 ? ', with the backup' : ''}`;
      const hasBase = Number.isFinite(trial.baseRevision);
      const judged = await hear(name, hasBase, async () => {
        const entriesNow = readEntries(logDirectoryOf(member.directory));
        const due = hasBase ? findNamed(entriesNow, truth) : findPlaceable(entriesNow, truth);
        const verdict = await judgeWhole(trial, entriesNow, due);
        const { missing } = verdict;
        const lacks = missing.slice(0, 5).map(({ kv }) => `${quote(kv.key)} at ${kv.modRevision}`);
        const failures = [
          ...verdict.failures,
          ...(missing.length > (1 - knownShareMin) * verdict.knowable
            ? [`${missing.length} of ${verdict.knowable} changes are unknown: ${lacks.join(', ')}`]
            : []),
          ...judgeMarks(await history.marks(0), acts, entriesNow, { ...knowable, holes: verdict.holes }),
          ...(await judgeBypass(trial)),
        ];
        return { ...verdict, failures };
      });
      this.cases.push(judged);
      await history.close();
    }
  }

  async #prepare({ client }: Defendant, history: LogHistory, baseRevision: number): Promise<Trial> {
    const { truth, catchUp } = this.#record;
    // The client of a member that has just restarted still waits to reconnect.
    const { header } = await eventuallySucceeds('a read', () => client.kv.range({ key: bytes('a') }));
    const revision = header?.revision ?? 0;
    await catchUp();
    return { history, truth, catchUp, random: this.#random, revision, baseRevision, samples: this.#samples };
  }
}

export function openHistory(
  { directory, client, isServed = false }: Defendant,
  backups: readonly string[],
): LogHistory {
  const sources = {
    walDirectories: [logDirectoryOf(directory)],
    backups,
    isServed,
    absence: 'there is no log',
  };
  return new ThreadedHistory(client, () => Promise.resolve(sources));
}

async function judgeBypass({ history, revision }: Trial): Promise<readonly string[]> {
  const range = { key: bytes(bypassKey), rangeEnd: bytes('') };
  const { revisions } = await history.changes({
    ...range,
    fromRevision: 2,
    toRevision: revision,
    values: 'none',
  });
  return revisions
    .filter(({ changes, user }) => changes.length > 0 && user !== operatorName)
    .map(({ user }) => `the write with etcdctl has the user "${user}"`);
}
