import { basename, dirname } from 'node:path';
import { type HostFiles, oncePerHost } from '../host-files.js';
import { mayRunWeekly, type Schedule } from './calendar.js';
import { listScheduledJobs, type ScheduledJob } from './scheduled-jobs.js';
import { createJobReader, type ScriptCommand, unknownText } from './script-commands.js';

export interface JobDirectory {
  readonly path: string;
  /** True if a job that works leaves a recent backup here. False, for example, if it uploads and removes the file. */
  readonly expectsBackup: boolean;
}

const directoriesMax = 16;
/** Bound the readings of one job, which grow exponentially with its branches. */
const [outcomesMax, commandsMax] = [12, 10_000];
/** Every user can put a file into these directories. The root directory remains of a path that is mostly unknown. */
const unfit = /^(?:\/|\/tmp|\/var\/tmp|\/dev(?:\/.*)?)$/u;

/** A cron job or timer that saves snapshots. */
interface BackupJob extends Pick<ScheduledJob, 'schedule' | 'unit'> {
  readonly directories: readonly JobDirectory[];
  readonly usesEtcdscope: boolean;
}

export const listBackupJobs = oncePerHost(async (host): Promise<readonly BackupJob[]> => {
  const found: BackupJob[] = [];
  for (const job of await listScheduledJobs(host)) {
    const read = createJobReader(host, job);
    const saves = (await read([])).commands.filter((command) => findSave(command) >= 0);
    if (saves.length > 0) {
      const { script: _script, variables: _variables, ...facts } = job;
      found.push({
        ...facts,
        directories: (await listInAllBranches(read)).filter(({ path }) => !unfit.test(path)),
        usesEtcdscope: saves.some(({ words }) => words.some((word) => word.includes('etcdscope'))),
      });
    }
  }
  return found;
});

interface ScheduledDirectory extends JobDirectory {
  /** The times at which a backup must arrive here. */
  readonly schedule: Schedule;
}

/**
 * Finds the directories into which this host's cron jobs and timers save snapshots. A directory expects a backup only
 * from a job that runs at least once a week.
 */
export async function findJobDirectories(host: HostFiles): Promise<readonly ScheduledDirectory[]> {
  const found = new Map<string, ScheduledDirectory>();
  for (const { schedule, directories } of await listBackupJobs(host)) {
    // A job with several directories may choose one of them in each run.
    const isOnly = new Set(directories.flatMap((each) => (each.expectsBackup ? each.path : []))).size === 1;
    for (const { path, expectsBackup } of directories) {
      const earlier = found.get(path);
      found.set(path, {
        path,
        expectsBackup: earlier?.expectsBackup === true || (expectsBackup && mayRunWeekly(schedule)),
        schedule: [...(earlier?.schedule ?? []), ...(expectsBackup && isOnly ? schedule : [])],
      });
    }
  }
  return [...found.values()].slice(0, directoriesMax);
}

/** Reads the job again without each assignment in a branch, and continues from the readings that find other directories. */
async function listInAllBranches(read: ReturnType<typeof createJobReader>): Promise<readonly JobDirectory[]> {
  const outcomes = new Map<string, readonly JobDirectory[]>();
  const queue: (readonly string[])[] = [[]];
  let commandCount = 0;
  for (const skipped of queue) {
    const { commands, overrides } = await read(skipped);
    const directories = listDirectories(commands);
    const outcome = JSON.stringify(directories);
    if (!outcomes.has(outcome) && commands.some(({ words }) => words.includes('save'))) {
      outcomes.set(outcome, directories);
      queue.push(...[...overrides].map((each) => [...skipped, each]));
    }
    commandCount += commands.length + overrides.size;
    if (outcomes.size >= outcomesMax || commandCount > commandsMax) {
      break;
    }
  }
  // If the last assignments lead to an unknown place, the earlier values may be defaults that are never used.
  const [ofLast = [], ...others] = outcomes.values();
  const isKnown = ofLast.some(({ path, expectsBackup }) => expectsBackup && !unfit.test(path));
  return [
    ...ofLast,
    ...others.flat().map((each) => ({ ...each, expectsBackup: each.expectsBackup && isKnown })),
  ];
}

const programOf = ({ words }: ScriptCommand): string => basename(words[0] ?? '');

function listDirectories(commands: readonly ScriptCommand[]): readonly JobDirectory[] {
  const mayRunOnLeaderOnly = commands.some(({ words }) => words.some((word) => /leader/iu.test(word)));
  const saves = commands.flatMap((command, at) => {
    const file = findSavedFile(command);
    return file === undefined ? [] : [{ command, file, at }];
  });
  return saves.slice(0, directoriesMax).flatMap(({ command, file, at }) => {
    const later = commands.slice(at + 1);
    const expectsBackup =
      /^etcd(?:ctl|scope)/u.test(programOf(command)) &&
      !mayRunOnLeaderOnly &&
      isListed(file) &&
      !later.some((each) => mayRemove(each, file));
    return [
      { path: findKnownDirectory(file), expectsBackup },
      ...later.flatMap((each) => listCopies(each, file)).map((path) => ({ path, expectsBackup: false })),
    ];
  });
}

/** The deepest directory whose path has no unknown part. */
function findKnownDirectory(file: string): string {
  const [known = ''] = file.split(unknownText);
  return known === '' ? '/' : dirname(known + unknownText);
}

/** A listing of backups goes down one directory, where it takes only files with a usual name. */
const isListed = (file: string): boolean =>
  /^\/[^/]*(?:\/[^/]*\.db)?$/u.test(file.slice(findKnownDirectory(file).length));

/** The flags of etcdctl that take no value. */
const switches = /^--(?:debug|hex|insecure-[a-z-]+)$/u;

/** Returns the index of `save` in a command that saves a snapshot of etcd on this host, or -1. */
const findSave = (command: ScriptCommand): number =>
  /^(?:echo|printf|log\w*|ssh|consul|vault|bao|nomad)$/u.test(programOf(command))
    ? -1
    : command.words.findIndex((word, index) => word === 'save' && command.words[index - 1] === 'snapshot');

function findSavedFile(command: ScriptCommand): string | undefined {
  const { words, locate } = command;
  const at = findSave(command);
  if (at < 0) {
    return undefined;
  }
  const args = words.slice(at + 1).flatMap((word) => /^(--dir)=(.*)/u.exec(word)?.slice(1) ?? word);
  const isValue = (flag = '') => /^-[^=]+$/u.test(flag) && !switches.test(flag);
  const file = args.includes('--dir')
    ? `${args[args.indexOf('--dir') + 1] ?? ''}/${unknownText}`
    : args.find((word, index) => !word.startsWith('-') && word !== unknownText && !isValue(args[index - 1]));
  return file === undefined || file.includes('://') ? undefined : locate(mapVolume(file, words.slice(0, at)));
}

/** Maps a path in a container to the host, by `-v OUTSIDE:INSIDE`. */
function mapVolume(file: string, words: readonly string[]): string {
  const [, outside = '', inside = ''] =
    words
      .map((word) => /^(?:--volume=)?(\/[^:]*):(\/[^:]*[^:/])/u.exec(word))
      .find((volume) => volume !== null && file.startsWith(`${volume[2]}/`)) ?? [];
  return outside + file.slice(inside.length);
}

/** True for the file, its compressed copy, and its directory. */
const concerns = (path: string, file: string): boolean =>
  path.startsWith(file) || path === dirname(file) || path.startsWith(`${dirname(file)}/${unknownText}`);

const mayRemove = ({ words, locate }: ScriptCommand, file: string): boolean =>
  !words.some((word) => /^-[cm](?:time|min)$/u.test(word)) &&
  words.some((word) => /^(?:rm|mv|move|shred|unlink|--remove-.*)$/u.test(basename(word))) &&
  words.some((word) => concerns(locate(word), file));

/** Returns the directory into which the command copies or moves the file. */
function listCopies(command: ScriptCommand, file: string): readonly string[] {
  const { words, locate } = command;
  const target = words.at(-1) ?? '';
  const isCopy =
    /^(?:cp|mv|rsync|install)$/u.test(programOf(command)) &&
    !target.includes(':') &&
    words.slice(1, -1).some((word) => concerns(locate(word), file));
  if (!isCopy) {
    return [];
  }
  const isFile = !target.endsWith('/') && basename(target).includes('.');
  return [findKnownDirectory(isFile ? locate(target) : `${locate(target)}/`)];
}
