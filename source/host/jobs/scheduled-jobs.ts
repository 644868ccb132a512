import { realpath } from 'node:fs/promises';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { dayMs, hourMs } from '../../base/text/quantities.js';
import { type HostFiles, listNames, readText } from '../host-files.js';
import type { Variables } from '../shell-words.js';
import { parseEnvironmentFile } from '../systemd/environment-file.js';
import { listDropIns, listUnitFiles, loadUnit } from '../systemd/read-unit.js';
import { parseCronSchedule, parseTimer, type Schedule } from './calendar.js';

/** A job of cron or of a systemd timer. It can hold secrets. */
export interface ScheduledJob {
  /** In the syntax of a shell. */
  readonly script: string;
  readonly variables: Variables;
  /** Empty if the job never repeats, for example because its timer is not enabled. */
  readonly schedule: Schedule;
  /** The service of a timer. */
  readonly unit?: string;
}

/** Tells which of the distribution's many programs and timers are worth reading. */
export const backupWords = /etcd|backup|snapshot/iu;

/** cron skips hidden files, and the copies that editors and package managers leave. */
const cronName = /^(?![.#])(?!.*(?:~|\.(?:bak|old|orig|disabled|swp|rpm\w+|dpkg-\w+))$)/u;

export async function listScheduledJobs(host: HostFiles): Promise<readonly ScheduledJob[]> {
  const zone = await readTimeZone(host);
  return (await Promise.all([listCronJobs(host, zone), listTimerJobs(host, zone)])).flat();
}

/** Undefined if `/etc/localtime` is no link. The zone of this process is only a guess, because `TZ` can change it. */
export async function readTimeZone(host: HostFiles): Promise<string | undefined> {
  const path = await host
    .actualPath('/etc/localtime')
    .then((link) => realpath(link))
    .catch(() => '');
  return /\/zoneinfo\/(?:posix\/|right\/)?(.+)/u.exec(path)?.[1];
}

/** anacron may run the scripts of `/etc/cron.PERIOD` at any time of the day. */
const periodsMs = { hourly: hourMs, daily: dayMs, weekly: 7 * dayMs, monthly: 31 * dayMs };

async function listCronJobs(host: HostFiles, hostZone: string | undefined): Promise<readonly ScheduledJob[]> {
  const list = async (directory: string, pattern = cronName) =>
    (await listNames(host, directory, pattern)).map((name) => `${directory}/${name}`);
  const jobs: ScheduledJob[][] = [];
  // Debian's cron ignores CRON_TZ.
  const isDebian = await host.exists('/etc/debian_version');
  const findZone = (variables: Variables) => (isDebian ? undefined : variables.get('CRON_TZ')) ?? hostZone;
  for (const path of ['/etc/crontab', ...(await list('/etc/cron.d'))]) {
    jobs.push(parseCrontab(await readText(host, path), findZone));
  }
  for (const spool of ['/var/spool/cron', '/var/spool/cron/crontabs', '/var/spool/cron/tabs']) {
    // Other users must not be able to choose the files that a rescue reads.
    for (const path of await list(spool, /^(?:root|etcd)$/u)) {
      jobs.push(parseCrontab(await readText(host, path), findZone, path.endsWith('root') ? 'root' : 'etcd'));
    }
  }
  for (const [period, intervalMs] of Object.entries(periodsMs)) {
    const scripts = (await list(`/etc/cron.${period}`)).map((path) => shellWord(path));
    const schedule: Schedule = [{ kind: 'interval', intervalMs }];
    jobs.push(scripts.map((script) => ({ script, variables: homeOf('root'), schedule })));
  }
  return jobs.flat();
}

const homeOf = (user: string | undefined): Variables => new Map(user === 'root' ? [['HOME', '/root']] : []);

/** Source: crontab(5). @param owner undefined for a table of the system, in which each line names its user */
function parseCrontab(
  text: string,
  findZone: (variables: Variables) => string | undefined,
  owner?: string,
): ScheduledJob[] {
  const jobs: ScheduledJob[] = [];
  let assigned: Variables = new Map();
  for (const line of text.split('\n').map((each) => each.trim())) {
    const [, schedule, rest = ''] = /^(@\w+|[\d*]\S*(?:\s+\S+){4})\s+(.*)/u.exec(line) ?? [];
    if (schedule === undefined) {
      assigned = new Map([...assigned, ...parseEnvironmentFile(line, 'systemd')]);
      continue;
    }
    jobs.push({
      script: owner === undefined ? rest.replace(/^\S+/u, '') : rest,
      variables: new Map([...homeOf(owner ?? rest.split(/\s/u)[0]), ...assigned]),
      schedule: parseCronSchedule(schedule, findZone(assigned)),
    });
  }
  return jobs;
}

async function listTimerJobs(host: HostFiles, zone: string | undefined): Promise<readonly ScheduledJob[]> {
  const read = async (path: string | undefined) => (path === undefined ? '' : readText(host, path));
  const units = await listUnitFiles(host);
  const enabled = new Set([
    ...(await listUnitFiles(host, '/timers.target.wants')).keys(),
    ...(await listUnitFiles(host, '/multi-user.target.wants')).keys(),
  ]);
  const timers = [...units].filter(
    ([name, path]) => name.endsWith('.timer') && (path.startsWith('/etc/') || backupWords.test(name)),
  );
  return Promise.all(
    timers.map(async ([name, path]) => {
      const timer = (await Promise.all([path, ...(await listDropIns(host, name))].map(read))).join('\n');
      const service =
        /^[ \t]*Unit[ \t]*=[ \t]*(\S+)/mu.exec(timer)?.[1] ?? name.replace(/timer$/u, 'service');
      const { unit, variables } = await loadUnit(host, service, await read(units.get(service)), read);
      return {
        script: [`cd ${shellWord(unit.workingDirectory)}`, ...unit.commands].join('\n').replaceAll('$$', '$'),
        variables,
        schedule: enabled.has(name) ? parseTimer(timer, zone) : [],
        unit: service,
      };
    }),
  );
}
