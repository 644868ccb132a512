import { setImmediate as nextTurn } from 'node:timers/promises';
import { maskText } from '../../../base/credentials/mask-text.js';
import { filterInSteps, type Steps, visitInSteps } from '../../../base/steps.js';
import { type HostFiles, openHost } from '../../../host/host-files.js';
import { PodFollower, safeLogText } from '../../../host/logs/follow/pod-follower.js';
import { describeFailure } from '../../../host/logs/log-file.js';
import { findRoot, listLoggedPods } from '../../../host/logs/pod-log.js';
import type { PodView } from '../../../kubernetes/tail/pod-view.js';
import { identifyPod, type WorkloadView } from '../../../kubernetes/tail/workload-view.js';
import { runInTurns } from '../../effects/run-in-turns.js';
import type { Services } from '../../effects/services.js';

/** A kubelet runs 110 pods by default, and keeps the logs of finished Jobs. */
const podsMax = 200;
/** Enough to get past the empty lines at the end of a log. */
const linesMax = 10;
const lineLengthMax = 500;

const identifyCrash = ({ facts, trouble }: PodView): string =>
  `${identifyPod(facts)} ${trouble?.crash?.container} ${facts.crashMs}`;

/** Reads the last log line of the crashed pods of this host, once for each crash. */
export class CrashLogs {
  /** The lines, by `identifyPod`. A pod whose log cannot be read has the reason. */
  lines: ReadonlyMap<string, string> = new Map();
  readonly #environment: Services['environment'];
  readonly #onChange: () => void;
  /** By `identifyCrash`. The pods of other hosts have no line. */
  #known: ReadonlyMap<string, string | undefined> = new Map();
  #isReading = false;

  constructor(environment: Services['environment'], onChange: () => void) {
    this.#environment = environment;
    this.#onChange = onChange;
  }

  /** Never rejects. */
  async update(views: readonly WorkloadView[]): Promise<void> {
    if (this.#isReading) {
      return;
    }
    this.#isReading = true;
    const crashed = await runInTurns(this.#findNewCrashes(views));
    if (crashed === undefined) {
      this.#isReading = false;
      return;
    }
    const host = openHost(this.#environment);
    const root = await findRoot(host);
    const isLocal = await createLocalTest(host, root);
    const known = new Map<string, string | undefined>();
    const lines = new Map<string, string>();
    for (const [index, pod] of crashed.entries()) {
      if (index % podsMax === podsMax - 1) {
        await nextTurn();
      }
      const crash = identifyCrash(pod);
      const isRead = lines.size < podsMax && isLocal(pod);
      const line = isRead ? (this.#known.get(crash) ?? (await readLastLine(host, root, pod))) : undefined;
      known.set(crash, line);
      if (line !== undefined) {
        lines.set(identifyPod(pod.facts), line);
      }
    }
    [this.#known, this.lines, this.#isReading] = [known, lines, false];
    this.#onChange();
  }

  /** Returns all crashed pods, or undefined if they are the same as before. */
  *#findNewCrashes(views: readonly WorkloadView[]): Steps<readonly PodView[] | undefined> {
    const crashed: PodView[] = [];
    for (const { pods } of views) {
      yield* visitInSteps(pods, (pod) => pod.trouble?.crash && crashed.push(pod));
      yield;
    }
    const unknown = yield* filterInSteps(crashed, (pod) => !this.#known.has(identifyCrash(pod)));
    return crashed.length === this.#known.size && unknown.length === 0 ? undefined : crashed;
  }
}

/** If the directories cannot be listed, each pod is tried, so that the reason is shown. */
async function createLocalTest(host: HostFiles, root: string): Promise<(pod: PodView) => boolean> {
  const logged = await listLoggedPods(host, root).catch(() => undefined);
  const names = new Set(logged?.map(({ namespace, name }) => `${namespace}/${name}`));
  return ({ facts }) => logged === undefined || names.has(`${facts.namespace}/${facts.name}`);
}

async function readLastLine(
  host: HostFiles,
  root: string,
  { facts, trouble }: PodView,
): Promise<string | undefined> {
  const pod = { ...facts, isStatic: facts.owner?.kind === 'Node' };
  const follower = new PodFollower(() => host, {
    root,
    pod,
    run: 'latest',
    ...trouble?.crash,
    tail: linesMax,
  });
  try {
    if (!(await follower.open())) {
      return undefined;
    }
    const lines = [...(await follower.readLast(linesMax)), ...follower.flush()];
    // The name of a credential, or the beginning of a private key, can be in an earlier line.
    const masked = maskText(lines.map(({ text }) => text).join('\n'));
    const last = masked.split('\n').findLast((text) => text.trim() !== '');
    const none = follower.containers.length === 0 ? '(the run that crashed has no log file)' : '(empty)';
    return last === undefined
      ? none
      : safeLogText(last.trim().slice(0, lineLengthMax)).replaceAll('\t', '  ');
  } catch (error) {
    return safeLogText(`(${describeFailure(root, error)})`);
  } finally {
    await follower.close();
  }
}
