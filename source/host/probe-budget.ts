/**
 * The time that probes may take, and the probes that did not finish. Probes lie many calls below a diagnosis and
 * return a fallback when they are late, so both travel with the asynchronous context.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { constants } from 'node:os';
import { errorCode } from '../../node-core/shared/disk-error.js';
import { formatList } from '../base/text/format-list.js';
import { safeText } from '../base/text/safe-text.js';

/** A probe without a result. Its silence must not be taken for "nothing found". */
export interface Gap {
  /** Such as `reading the log of etcd`, or `/etc/hosts (EIO)` for a failed read. */
  readonly probe: string;
  /** The first link of the chain in which it could hide a break. */
  readonly hides: 'host' | 'member' | 'peers' | 'membership' | 'api-server' | 'endpoint' | 'controllers';
  /** True if a second attempt without a result ends the matter, as for a program that really hangs. */
  readonly isTentative?: boolean;
  /** True for a file that could not be read, as opposed to a probe that was late. */
  readonly isFailedRead?: boolean;
}

const scopes = new AsyncLocalStorage<{ readonly scale: number; readonly gaps: Gap[] }>();

const readScale = (): number => scopes.getStore()?.scale ?? 1;

/**
 * Runs probes, and lists their gaps. An enclosing call gets the gaps too.
 * @param scale multiplies the timeouts of the probes
 */
export async function collectGaps<T>(
  probe: () => Promise<T>,
  scale = readScale(),
): Promise<{ readonly value: T; readonly gaps: readonly Gap[] }> {
  const gaps: Gap[] = [];
  const value = await scopes.run({ scale, gaps }, probe);
  scopes.getStore()?.gaps.push(...gaps);
  return { value, gaps: [...gaps] };
}

/** Runs a probe that no finding depends on, so that it leaves no gap. */
export const ignoreGaps = <T>(probe: () => Promise<T>): Promise<T> =>
  scopes.run({ scale: readScale(), gaps: [] }, probe);

export const noteGap = (gap: Gap): void => void scopes.getStore()?.gaps.push(gap);

/** Says what is unknown, as a clause. Names four probes at most. */
export function describeGaps(gaps: readonly Gap[]): string {
  const named = [...new Map(gaps.map((gap) => [gap.probe, gap])).values()].slice(0, 4);
  const { unread, late } = Object.groupBy(named, (gap) => (gap.isFailedRead ? 'unread' : 'late'));
  const list = (some: readonly Gap[]): string => safeText(formatList(some.map(({ probe }) => probe)));
  return [unread && `could not read ${list(unread)}`, late && `${list(late)} did not finish`]
    .filter((clause) => clause !== undefined)
    .join(', and ');
}

const kubernetesLinks: readonly Gap['hides'][] = ['api-server', 'endpoint', 'controllers'];

/** True if a probe of etcd or its host has no result. */
export const hasEtcdGaps = (except: Gap): boolean =>
  scopes.getStore()?.gaps.some((gap) => gap !== except && !kubernetesLinks.includes(gap.hides)) === true;

/** These errors are results: the file or process is absent, closed to this user, or no file that can be used. */
const resultCodes = /^E(?:NOENT|NOTDIR|SRCH|NAMETOOLONG|LOOP|ACCES|PERM|ISDIR|NXIO|FBIG)$/u;
/** In /proc and /sys, they mean a feature that is turned off, or a process or cgroup that has ended. */
const kernelCodes = /^E(?:INVAL|NODEV|NOTSUP)$/u;
/** They are the result of a request, but not of a read from a network file system. */
const networkCodes = /^E(?:CONN|HOST|NET|ADDR|NOTFOUND|PIPE|PROTO)/u;

/** Node reports the errors that libuv does not know by their number, such as ESTALE and Linux's EUCLEAN. */
function nameSystemError(error: unknown): string | undefined {
  const code = errorCode(error) ?? '';
  if (!/^unknown/iu.test(code)) {
    return /^E[A-Z\d]+$/u.test(code) ? code : undefined;
  }
  const { errno } = error as NodeJS.ErrnoException;
  const names = Object.entries({ ...constants.errno, EUCLEAN: 117 });
  return errno === undefined
    ? undefined
    : (names.find(([, each]) => each === -errno)?.[0] ?? `errno ${-errno}`);
}

/**
 * Names a system error that says nothing about the subject of a probe. Undefined for any other error.
 * @param path the file that was read; undefined for a probe that may also send requests
 */
export function findInconclusiveCode(error: unknown, path?: string): string | undefined {
  const code = nameSystemError(error);
  if (code === undefined || resultCodes.test(code)) {
    return undefined;
  }
  const isResult =
    path === undefined ? networkCodes.test(code) : /\/(?:proc|sys)\//u.test(path) && kernelCodes.test(code);
  return isResult ? undefined : code;
}

/** @returns undefined, as the fallback of the failed read */
export function noteFailure(gap: Gap, error: unknown): undefined {
  const code = findInconclusiveCode(error);
  if (code !== undefined) {
    noteGap({ ...gap, probe: `${gap.probe} (${code})` });
  }
}

/** A repeated probe gets a useful time however short its first timeout was, and a disk that hangs still ends it. */
const repeatedMs = { baseMin: 2_000, max: 20_000 };

/** The longest delay of a timer. */
const endlessMs = 2 ** 31 - 1;

/** Every timeout of a probe goes through this. With the scale `Infinity`, which unit tests use, none runs out. */
export function scaleTimeout(timeoutMs: number): number {
  const scale = readScale();
  if (scale === 1 || scale === Infinity) {
    return scale === 1 ? timeoutMs : endlessMs;
  }
  return Math.max(timeoutMs, Math.min(repeatedMs.max, scale * Math.max(repeatedMs.baseMin, timeoutMs)));
}

/** A first timeout may only show that the host is busy. */
export const isRepeatedProbe = (): boolean => readScale() > 1;
