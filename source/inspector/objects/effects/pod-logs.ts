/** Follows the logs of a pod, or of a workload's pods on this host, while their page is open. */

import { errorCode } from '../../../../node-core/shared/disk-error.js';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes, toBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { capitalize } from '../../../base/text/sentence.js';
import { type HostFiles, openHost } from '../../../host/host-files.js';
import { PodFollower, type PodLine, pollMs } from '../../../host/logs/follow/pod-follower.js';
import { describeFailure } from '../../../host/logs/log-file.js';
import { findRoot, type LoggedPod, listLoggedPods } from '../../../host/logs/pod-log.js';
import { decodeObject } from '../../../keyspace/history/object-changes.js';
import { type KubeMap, textAt } from '../../../kubernetes/codec/tree.js';
import { formatForRoot } from '../../../messages/command-text.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { getDecryptingClient } from '../../effects/decrypting-client.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import { logLinesMax, type ShownLogLine } from '../logs.js';
import { createBelongingTest, findPodsTest } from '../query.js';
import type { ObjectsEffect, ObjectsEvent } from '../state.js';
import { readLogText } from './log-text.js';

type LogsEffect = Extract<ObjectsEffect, { type: 'follow-logs' }>;

/** The lines of each run that the page begins with. */
const firstLines = 200;
/** After this time without etcd, a pod is found by its name alone. In milliseconds. */
const etcdWaitMs = 1_000;

interface Subject {
  /** Lists the pods that are to be followed now. */
  findPods(): Promise<readonly LoggedPod[]>;
  formatTitle(pods: number): string;
  /** Sentences for a host that has no logs of the subject. */
  readonly absence: string;
}

/** Ends with the signal. @throws ExpectedError if there are no logs to follow */
export async function followLogs(
  services: Services,
  effect: LogsEffect,
  signal: AbortSignal,
  dispatch: (event: ObjectsEvent) => void,
): Promise<void> {
  const open = (): HostFiles => openHost(services.environment);
  const root = await findRoot(open());
  const pods = new FollowedPods(open, root, effect.workload !== undefined);
  let shownTitle: string | undefined;
  try {
    const subject = await readSubject(services, effect, signal, () => listLoggedPods(open(), root));
    while (!signal.aborted) {
      const lines = await pods.read(await subject.findPods());
      const title = subject.formatTitle(pods.count);
      if (shownTitle === undefined && pods.count === 0) {
        throw new ExpectedError(subject.absence);
      }
      if (lines.length > 0 || title !== shownTitle) {
        const previous = pods.takePrevious();
        dispatch({ type: 'logs-read', title, lines, previous, isFirst: shownTitle === undefined });
      }
      shownTitle = title;
      await createSleep(services)(pollMs, signal).catch(() => undefined);
    }
  } catch (error) {
    if (shownTitle !== undefined && !signal.aborted) {
      const text = safeText(`no more lines are read: ${explainError(error)}`);
      const lines = [{ source: '', text, atMs: undefined, sortMs: 0, isRemark: true }];
      dispatch({ type: 'logs-read', title: shownTitle, lines, isFirst: false });
    }
    throw errorCode(error) === 'EACCES'
      ? new ExpectedError(`${capitalize(describeFailure(root, error))}.`)
      : error;
  } finally {
    await pods.close();
  }
}

const formatId = ({ name, uid, isStatic }: LoggedPod): string =>
  isStatic === true ? name : `${name}_${uid}`;

const mergeLines = (lines: readonly ShownLogLine[]): readonly ShownLogLine[] =>
  lines.toSorted((one, other) => one.sortMs - other.sortMs).slice(-logLinesMax);

interface FollowedPod {
  readonly pod: LoggedPod;
  readonly follower: PodFollower;
  previous: readonly ShownLogLine[];
}

class FollowedPods {
  readonly #open: () => HostFiles;
  readonly #root: string;
  readonly #namesPods: boolean;
  /** By name and uid, because the pod of a StatefulSet keeps its name. */
  readonly #followers = new Map<string, FollowedPod>();
  #hasNewPrevious = false;

  constructor(open: () => HostFiles, root: string, namesPods: boolean) {
    this.#open = open;
    this.#root = root;
    this.#namesPods = namesPods;
  }

  get count(): number {
    return new Set([...this.#followers.values()].map(({ pod }) => pod.name)).size;
  }

  /** Returns the previous runs of all containers, if they have changed since the last call. */
  takePrevious(): readonly ShownLogLine[] | undefined {
    const isNew = this.#hasNewPrevious;
    this.#hasNewPrevious = false;
    return isNew ? mergeLines([...this.#followers.values()].flatMap(({ previous }) => previous)) : undefined;
  }

  /** Returns the new lines of all pods, in the order of their times. */
  async read(pods: readonly LoggedPod[]): Promise<readonly ShownLogLine[]> {
    const lines: ShownLogLine[] = [];
    for (const pod of pods) {
      lines.push(...(this.#followers.has(formatId(pod)) ? [] : await this.#add(pod)));
    }
    for (const [id, followed] of this.#followers) {
      const { pod, follower } = followed;
      const ended = await follower.refresh();
      const read = [...ended, ...(await follower.readLast(logLinesMax))];
      lines.push(...this.#show(pod.name, follower, read));
      if (read.some(({ isRemark }) => isRemark)) {
        await this.#readPrevious(followed);
      }
      if (follower.isGone && this.#namesPods && read.length === 0) {
        this.#followers.delete(id);
        await follower.close();
      }
    }
    return mergeLines(lines);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#followers.values()].map(({ follower }) => follower.close()));
  }

  /** Returns the end of the previous run, which has the cause of a crash. */
  async #add(pod: LoggedPod): Promise<readonly ShownLogLine[]> {
    const followed = { pod, follower: this.#follow(pod, 'latest'), previous: [] };
    this.#followers.set(formatId(pod), followed);
    if (!(await followed.follower.open())) {
      this.#followers.delete(formatId(pod));
    }
    return this.#readPrevious(followed);
  }

  #follow(pod: LoggedPod, run: 'latest' | 'previous'): PodFollower {
    return new PodFollower(this.#open, { root: this.#root, pod, tail: firstLines, run });
  }

  async #readPrevious(followed: FollowedPod): Promise<readonly ShownLogLine[]> {
    const previous = this.#follow(followed.pod, 'previous');
    try {
      await previous.open();
      const lines = [
        ...(await previous.readLast(logLinesMax, Number.POSITIVE_INFINITY)),
        ...previous.flush(),
      ];
      const ends = previous.containers.map((container) => ({
        container,
        text: 'the container restarted',
        atMs: lines.findLast((line) => line.container === container)?.atMs,
        isRemark: true,
      }));
      followed.previous = this.#show(followed.pod.name, followed.follower, [...lines, ...ends]);
      this.#hasNewPrevious = true;
      return followed.previous;
    } finally {
      await previous.close();
    }
  }

  #show(pod: string, { containers }: PodFollower, lines: readonly PodLine[]): readonly ShownLogLine[] {
    // The names of a workload's pods differ after their last dash.
    const podNames = this.#namesPods ? [pod.slice(pod.lastIndexOf('-') + 1)] : [];
    let sortMs = lines.find(({ atMs }) => atMs !== undefined)?.atMs ?? 0;
    return lines.slice(-logLinesMax).map(({ container, text, atMs, isRemark = false }) => {
      sortMs = atMs ?? sortMs;
      const source = safeText([...podNames, ...(containers.length > 1 ? [container] : [])].join('/'));
      return { source, ...readLogText(text, atMs), sortMs, isRemark };
    });
  }
}

/** Undefined if the object does not exist. */
async function readObject(
  services: Services,
  key: ByteString,
  signal: AbortSignal,
  revision = 0,
): Promise<KubeMap | undefined> {
  const request = { key: toBytes(key), serializable: true, revision };
  const { kvs } = await getDecryptingClient(services).kv.range(request, { signal });
  return kvs[0] && decodeObject(kvs[0].value)?.tree;
}

/** The uid tells the pod from a pod of another cluster. A static pod has a new uid with each manifest. */
function identifyPod(pod: KubeMap | undefined): Pick<LoggedPod, 'uid' | 'isStatic'> {
  const isStatic = textAt(pod, 'metadata', 'annotations', 'kubernetes.io/config.mirror') !== '';
  return pod === undefined ? {} : { uid: textAt(pod, 'metadata', 'uid'), isStatic };
}

async function readSubject(
  services: Services,
  { key, workload, moment }: LogsEffect,
  signal: AbortSignal,
  listLocal: () => Promise<readonly LoggedPod[]>,
): Promise<Subject> {
  const [namespace = '', name = ''] = Buffer.from(toBytes(key)).toString().split('/').slice(-2);
  const kubectl = (what: string): string =>
    formatForRoot(hostCommand('kubectl', '-n', namespace, 'logs', '-f', what));
  const reading = readObject(services, key, signal, moment?.revision);
  if (workload === undefined) {
    const waited = new Promise<undefined>((resolve) => services.after(etcdWaitMs, () => resolve(undefined)));
    const pod = await Promise.race([reading.catch(() => undefined), waited]);
    const node = safeText(textAt(pod, 'spec', 'nodeName'));
    return {
      findPods: async () => [{ namespace, name, ...identifyPod(pod) }],
      formatTitle: () =>
        `logs of ${namespace}/${name}${pod === undefined ? ', found by its name alone' : ''}`,
      absence:
        pod !== undefined && node === ''
          ? 'The pod is not scheduled, so it has no logs.'
          : `This host has no logs of the pod${node && `, which is on ${node}`}. Run: ${kubectl(name)}`,
    };
  }
  const { root, kind } = workload;
  const text = `${kind.singular} ${namespace}/${name}`;
  const object = await reading;
  const test = object && findPodsTest(kind, object);
  if (test === undefined) {
    throw new ExpectedError(safeText(`${text} ${object ? 'selects no pods' : 'cannot be read any more'}.`));
  }
  const belongs = createBelongingTest(test);
  const readPod = (pod: string) =>
    readObject(services, `${root}pods/${fromBytes(Buffer.from(`${namespace}/${pod}`))}`, signal);
  /** By directory: each pod is read once. */
  let checked = new Map<string | undefined, LoggedPod | undefined>();
  let isChecking = false;
  const check = async (): Promise<void> => {
    isChecking = true;
    const now: typeof checked = new Map();
    for (const local of (await listLocal()).filter((each) => each.namespace === namespace)) {
      const pod = checked.has(local.uid) ? undefined : await readPod(local.name);
      now.set(local.uid, pod && belongs(pod) ? { ...local, ...identifyPod(pod) } : checked.get(local.uid));
    }
    checked = now;
    isChecking = false;
  };
  await check();
  return {
    // New pods join in the background, so that the lines of the others still arrive while etcd is down.
    findPods: async () => {
      if (!isChecking) {
        check().catch(() => {
          isChecking = false;
        });
      }
      return [...checked.values()].filter((pod) => pod !== undefined);
    },
    formatTitle: (pods) => `logs of ${text}: its ${formatCount(pods, 'pod')} on this host`,
    absence: `This host has no logs of the pods of ${safeText(text)}. Run: ${kubectl(`${kind.singular}/${name}`)}`,
  };
}
