import type { LogHistory } from '../../../../node-core/offline/history/log-history.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { ThreadedHistory } from '../../../../source/local/history/threaded-history.js';
import { eventuallySucceeds } from '../../../support/eventually.js';
import type { SeededRandom } from '../../../support/seeded-random.js';
import { bytes } from '../../../support/wire/requests.js';
import { logDirectoryOf, readEntries } from '../judge/entries.js';
import { emptyTally, judgeRecent, judgeWhole, noBase, type Trial } from '../judge/history.js';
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

export const knownShareMin = 0.999;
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
    const trial = this.#prepare(history, await this.#readRevision(member), noBase);
    const fromRevision = Math.max(1, trial.revision - recentRevisions);
    const judge = async () => ({ failures: await judgeRecent({ ...trial, samples: 2 }, fromRevision) });
    this.cases.push(await hear(`${member.name}, ${name}, at revision ${trial.revision}`, false, judge));
  }

  /** Judges all of a member's log, and again with the backup if the log lacks its beginning. */
  async judgeMember(member: Defendant): Promise<void> {
    const { truth, acts, backupPath } = this.#record;
    const revision = await this.#readRevision(member);
    const entries = readEntries(logDirectoryOf(member.directory));
    const named = findNamed(entries, truth);
    const judge = async (name: string, backups: readonly string[], baseRevision: number) => {
      const history = openHistory(member, backups);
      const trial = this.#prepare(history, revision, baseRevision);
      const hasBase = Number.isFinite(baseRevision);
      const judged = await hear(
        `${member.name} from entry ${entries[0]?.index}${name}`,
        hasBase,
        async () => {
          // A live key pins a revision only if it has not expired before the history reads it.
          await history.reach(0);
          await this.#record.catchUp();
          const verdict = await judgeWhole(
            trial,
            entries,
            named,
            hasBase ? named : findPlaceable(entries, truth),
          );
          const marks = judgeMarks(await history.marks(0), acts, entries, { ...named, holes: verdict.holes });
          return { ...verdict, failures: [...verdict.failures, ...marks, ...(await judgeBypass(trial))] };
        },
      );
      await history.close();
      return judged;
    };
    if (entries[0]?.index === 1) {
      this.cases.push(await judge('', [], 1));
      return;
    }
    const backup = acts.find(({ kind }) => kind === 'backup')?.window;
    const baseRevision =
      backup !== undefined && named.fromRevision <= backup.fromRevision ? backup.toRevision : noBase;
    const alone = await judge('', [], noBase);
    const backed = await judge(', with the backup', [backupPath], baseRevision);
    // An older backup only adds values, so its changes are not counted twice.
    this.cases.push(alone, backed.hasBase ? backed : { ...backed, ...emptyTally });
  }

  async #readRevision({ client }: Defendant): Promise<number> {
    // The client of a member that has just restarted still waits to reconnect.
    const { header } = await eventuallySucceeds('a read', () => client.kv.range({ key: bytes('a') }));
    await this.#record.catchUp();
    return header?.revision ?? 0;
  }

  #prepare(history: LogHistory, revision: number, baseRevision: number): Trial {
    const { truth, catchUp } = this.#record;
    return { history, truth, catchUp, random: this.#random, revision, baseRevision, samples: this.#samples };
  }
}

/** Returns a failure if the logs without a base gave less than a share of the changes that can be known. */
export function judgeShare(cases: readonly Case[], shareMin: number): readonly string[] {
  const due = cases.filter(({ hasBase }) => !hasBase);
  const knowable = due.reduce((sum, each) => sum + each.knowable, 0);
  const missing = due.flatMap(({ name, missing: changes }) =>
    changes.map(({ kv }) => `${name}: ${kv.modRevision}`),
  );
  return missing.length > (1 - shareMin) * knowable
    ? [`${missing.length} of ${knowable} changes are unknown, first in ${missing.slice(0, 3).join('; ')}`]
    : [];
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
