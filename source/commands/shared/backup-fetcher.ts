import { BackupFetcher } from '../../etcd/backup-store/backup-fetcher.js';
import { type CommandIo, type FlagValues, parseTextFlag } from './command.js';
import { identityFlag } from './file-flag.js';
import { ProgressLine, withProgress } from './progress.js';

const fetchers = new WeakMap<CommandIo, BackupFetcher>();

/** Returns the one fetcher of a command's run. It turns `s3://` URLs and encrypted files into local files. */
export function fetcherOf({
  io,
  flags,
}: {
  readonly io: CommandIo;
  /** Undefined for a drop-in. */
  readonly flags?: FlagValues | undefined;
}): BackupFetcher {
  const fetcher =
    fetchers.get(io) ??
    new BackupFetcher({
      environment: io.env,
      identity: flags && parseTextFlag(flags, identityFlag.name),
      identityAdvice:
        flags === undefined
          ? 'decrypt it first with age --decrypt, or see --identity in etcdscope snapshot --help'
          : undefined,
      announce: (line) => new ProgressLine(io).announce(line),
      withProgress: (work) => withProgress(io, work),
    });
  fetchers.set(io, fetcher);
  return fetcher;
}
