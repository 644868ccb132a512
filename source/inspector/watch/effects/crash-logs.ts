import { explainError } from '../../../base/errors/explain-error.js';
import { type HostFiles, openHost } from '../../../host/host-files.js';
import { listPodDirectories } from '../../../host/logs/pod-log.js';
import { identifyPod, type PodView, type WorkloadView } from '../../../kubernetes/tail/workload-view.js';
import { readContainerLogs } from '../../../triage/host/logs/read/container-logs.js';
import type { Services } from '../../effects/services.js';

/** A kubelet runs 110 pods by default, and keeps the logs of finished Jobs. */
const podsMax = 200;
const lineLengthMax = 500;

const identifyCrash = ({ facts, trouble }: PodView): string =>
  `${identifyPod(facts)} ${trouble?.crash?.container} ${trouble?.crash?.run}`;

/** Reads the last log line of the crashed pods of this host, once for each crash. */
export class CrashLogs {
  /** By `identifyPod`. A pod whose log cannot be read has the reason. */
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
    const isLocal = await createLocalTest(host);
    const known = new Map<string, string | undefined>();
    const lines = new Map<string, string>();
    for (const pod of crashed) {
      const crash = identifyCrash(pod);
      const isRead = lines.size < podsMax && isLocal(pod);
      const line = isRead
        ? (this.#known.get(crash) ?? (await readLastLine(host, pod).catch(explainError)))
        : undefined;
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
async function createLocalTest(host: HostFiles): Promise<(pod: PodView) => boolean> {
  const directories = await listPodDirectories(host).catch(() => undefined);
  const names = new Set(directories?.map((directory) => directory.split('_', 2).join('_')));
  return ({ facts }) => directories === undefined || names.has(`${facts.namespace}_${facts.name}`);
}

async function readLastLine(host: HostFiles, { facts, trouble }: PodView): Promise<string | undefined> {
  const logs = await readContainerLogs(host, { ...facts, isStatic: facts.owner?.kind === 'Node' });
  if (logs.kind !== 'read') {
    return logs.kind === 'failed' ? `(${logs.problem})` : undefined;
  }
  const run = logs.runs.find(({ path }) =>
    path.endsWith(`/${trouble?.crash?.container}/${trouble?.crash?.run}.log`),
  );
  if (run === undefined || run.problem !== undefined) {
    return `(${run?.problem ?? 'the run that crashed has no log file'})`;
  }
  const last = run.lines.findLast(({ text }) => text.trim() !== '');
  return last === undefined ? '(empty)' : last.text.trim().slice(0, lineLengthMax).replaceAll('\t', '  ');
}
