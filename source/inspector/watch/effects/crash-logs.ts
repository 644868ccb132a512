import { type HostFiles, openHost } from '../../../host/host-files.js';
import { PodFollower, safeLogText } from '../../../host/logs/follow/pod-follower.js';
import { describeFailure } from '../../../host/logs/log-file.js';
import { findRoot, listLoggedPods } from '../../../host/logs/pod-log.js';
import { identifyPod, type PodView, type WorkloadView } from '../../../kubernetes/tail/workload-view.js';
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
  /** Safe for a terminal, by `identifyPod`. A pod whose log cannot be read has the reason. */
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
    const crashed = views.flatMap(({ pods }) => pods.filter(({ trouble }) => trouble?.crash !== undefined));
    const isKnown =
      crashed.length === this.#known.size && crashed.every((pod) => this.#known.has(identifyCrash(pod)));
    if (this.#isReading || isKnown) {
      return;
    }
    this.#isReading = true;
    const host = openHost(this.#environment);
    const root = await findRoot(host);
    const isLocal = await createLocalTest(host, root);
    const known = new Map<string, string | undefined>();
    const lines = new Map<string, string>();
    for (const pod of crashed) {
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
    const last = lines.findLast(({ text }) => text.trim() !== '')?.text;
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
