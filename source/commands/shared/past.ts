import type { LogProgress } from '../../../node-core/offline/history/log-history.js';
import type { Json } from '../../base/text/json-output.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { ChangeTimes } from '../../keyspace/history/change-times.js';
import { GapTally } from '../../keyspace/history/log/gap-tally.js';
import {
  describeOrigin,
  extentJson,
  findExtent,
  type HistoryExtent,
} from '../../keyspace/history/log/history-extent.js';
import { type LogTicks, openLogTicks } from '../../keyspace/history/log/log-clock.js';
import { describeProgress } from '../../keyspace/history/log/past.js';
import { createPastClient, type PastClient } from '../../keyspace/history/log/past-client.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import type { CommandFlags } from '../../messages/command-flags.js';
import type { CommandIo, ExitCode, FlagSpec, FlagValues } from './command.js';
import type { ConnectionTarget } from './connection.js';
import { identityFlag } from './file-flag.js';
import { formatFileFlags } from './keyring-flags.js';
import { writeHint } from './output/hint.js';
import { linesText } from './output/write.js';
import { ProgressLine } from './progress.js';
import { backupsFlag } from './salvage-flags.js';

/** As for a search that did not see all keys. */
export const incompletePast: ExitCode = {
  code: 2,
  meaning: 'the output is incomplete, because the write-ahead log lacks part of the requested past',
};

export const pastBackupsFlag: FlagSpec = {
  ...backupsFlag,
  description:
    'a snapshot, or a directory of snapshots (also s3://), for values that are older than the write-ahead log; backups from snapshot save --dir are found automatically',
};

/** All suggested commands must read the same history, so they repeat the flags that name it. */
export function addPastFlags(commandFlags: CommandFlags, flags: FlagValues): CommandFlags {
  const ofPast = formatFileFlags([pastBackupsFlag, identityFlag], flags);
  return { ...commandFlags, etcdscope: [...new Set([...commandFlags.etcdscope, ...ofPast])] };
}

export type PastTarget = Pick<
  ConnectionTarget,
  'openHistory' | 'openKeyring' | 'registryRoot' | 'file' | 'commandFlags'
>;

const namedKeysMax = 10;

/** The history that one command reads: its client, and the command's notes about the WAL. */
export class CommandPast {
  /** The client for reads that go into the output. Every gap in them is reported. Values are as stored. */
  readonly client: PastClient;
  /** The client for searches and clocks, whose gaps do not count as gaps of the output. */
  readonly probes: PastClient;
  readonly gaps = new GapTally();
  readonly times: ChangeTimes;
  /** The flags that lead to this history. A diff has two histories. */
  readonly commandFlags: CommandFlags;
  readonly #io: CommandIo;
  readonly #target: PastTarget;
  #isAnnounced = false;

  /** @param isWanted false for a command that reads the present: its pinned revision does not open the WAL */
  constructor(
    storedClient: EtcdClient,
    target: PastTarget,
    io: CommandIo,
    isWanted = true,
    withUnplaced = false,
  ) {
    this.commandFlags = target.commandFlags;
    this.#io = io;
    this.#target = target;
    const line = new ProgressLine(io);
    const onProgress = (progress: LogProgress | undefined): void =>
      progress === undefined ? line.end() : line.show(describeProgress(progress));
    const { openHistory } = target;
    const options = { onProgress, isWanted: () => isWanted };
    this.probes = createPastClient(storedClient, openHistory, options);
    this.client = createPastClient(storedClient, openHistory, {
      ...options,
      withUnplaced,
      openTicks: () => this.#openTicks(),
      onGaps: (gaps) => this.gaps.add(gaps),
    });
    this.times = new ChangeTimes({
      stored: this.decrypt(storedClient),
      client: this.decrypt(this.probes),
      past: this.client.past,
      roots: likelyRoots(target.registryRoot),
      signal: io.signal,
    });
  }

  /** Wraps one of the two clients so that it delivers plaintext. */
  decrypt(client: EtcdClient = this.client): EtcdClient {
    return createDecryptingClient(client, this.#target.openKeyring);
  }

  /** The field `history`, if the output so far has come from the WAL. */
  async readJsonFields(gaps = this.gaps): Promise<{ readonly history?: Json }> {
    const extent = await this.#findExtent();
    if (extent === undefined) {
      return {};
    }
    const lacks = gaps.isEmpty ? {} : gaps.toJson();
    return { history: { source: 'log', ...extentJson(extent), complete: gaps.isEmpty, ...lacks } };
  }

  /** Says on stderr that the output comes from the WAL, if it does, and only once. */
  async announce(): Promise<void> {
    const extent = this.#isAnnounced ? undefined : await this.#findExtent();
    if (extent !== undefined) {
      this.#isAnnounced = true;
      const { text } = describeOrigin(extent, this.#target.file !== undefined, this.#io.now());
      await writeHint(this.#io, `${safeText(text)}\n`);
    }
  }

  /**
   * Runs the reads and the output of a command, and reports their source and gaps afterwards.
   * @param incomplete returns the exit code of an output with gaps
   */
  async run(
    work: () => Promise<number>,
    incomplete: (code: number) => number = () => incompletePast.code,
  ): Promise<number> {
    const code = await work().catch(async (error: unknown) => {
      await this.report().catch(() => undefined);
      throw error;
    });
    await this.report();
    return this.gaps.isEmpty ? code : incomplete(code);
  }

  /** Names the source and the gaps on stderr. */
  async report(): Promise<void> {
    if (!this.#io.signal.aborted) {
      await this.announce();
    }
    const next = this.gaps.isEmpty ? [] : ['A backup can close such gaps: --backups PATH names one.'];
    await writeHint(this.#io, linesText([...this.gaps.describe(namedKeysMax), ...next]));
  }

  async #findExtent(): Promise<HistoryExtent | undefined> {
    return (
      this.client.past.reach && (await findExtent(this.probes.past, () => this.#openTicks(), this.#io.signal))
    );
  }

  #openTicks(): Promise<LogTicks> {
    const { past } = this.probes;
    const roots = likelyRoots(this.#target.registryRoot);
    return openLogTicks({ client: this.decrypt(this.probes), past, roots, signal: this.#io.signal });
  }
}
