/** Prints the logs of a workload's pods on this host. Its selector and its pods come from etcd. */

import { setTimeout as sleep } from 'node:timers/promises';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { openHost } from '../../../host/host-files.js';
import { type PodLogRequest, pollMs } from '../../../host/logs/follow/pod-follower.js';
import { type LoggedPod, listLoggedPods } from '../../../host/logs/pod-log.js';
import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { describeHistoryGap } from '../../../kubernetes/objects/history-gap.js';
import type { ObjectRange, ObjectSource } from '../../../kubernetes/objects/object-source.js';
import { readPodSelector, selectsPods } from '../../../kubernetes/objects/pod-selector.js';
import { parseLabelSelector } from '../../../kubernetes/objects/selectors.js';
import { type CommandIo, type Invocation, UsageError } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';
import { describeMissing } from '../get.js';
import { withDecryptedObjects } from '../open-objects.js';
import { describeUnchecked, readObject } from '../read-objects.js';
import { explainNoContainer, formatKubectl, listSimilarPods } from './explain.js';
import { PodPrinter } from './pod-printer.js';
import { type SelectedPod, SelectedPods } from './selected-pods.js';

/** @param request has `KIND/NAME` in place of the name of a pod */
export async function printWorkload(
  invocation: Invocation,
  request: PodLogRequest,
  follows: boolean,
): Promise<void> {
  const { io } = invocation;
  const { namespace, name: typed } = request.pod;
  const [, word = '', name] = /^([^/]+)\/([^/]+)$/u.exec(typed) ?? [];
  const catalog = new KindCatalog();
  const [kind, podKind] = [catalog.find(word), catalog.find('pods')];
  const kubectl = formatKubectl(request, follows);
  if (kind === undefined || podKind === undefined || !selectsPods(kind)) {
    throw new ExpectedError(`kube logs takes a pod, or a workload such as deploy/web; try:\n${kubectl}`);
  }
  let isRead = false;
  await withDecryptedObjects({ ...invocation, canReadFile: false }, async ({ source }) => {
    const selector = await readSelector(source, { kind, namespace, name }, io.signal);
    const pods = new SelectedPods(source, { kind: podKind, namespace }, selector);
    const ended = new AbortController();
    await (follows ? pods.follow(AbortSignal.any([io.signal, ended.signal]), io.now) : pods.read(io.signal));
    isRead = true;
    if (!io.signal.aborted) {
      await new WorkloadLogs(io, request, pods, follows).run().finally(() => ended.abort());
    }
    return 0;
  }).catch(async (error: unknown) => {
    if (isRead || !(error instanceof ExpectedError) || error instanceof UsageError || io.signal.aborted) {
      throw error;
    }
    const here = await listSimilarPods(openHost(io.env), request);
    const problem = `the pods of ${safeText(typed)} are unknown: ${error.message}`;
    const advice = 'kube logs POD needs no etcd. With an API server, use:';
    throw new ExpectedError([problem, advice, kubectl, ...here].join('\n'));
  });
}

async function readSelector(source: ObjectSource, range: ObjectRange, signal: AbortSignal) {
  for await (const { objects } of source.readPages(range, { signal })) {
    for (const stored of objects) {
      const { object, problem } = readObject(range.kind, stored, undefined);
      const text = object === undefined ? '' : readPodSelector(range.kind, object.tree);
      if (problem !== undefined || text === '') {
        throw new ExpectedError(safeText(problem ?? 'the object has no selector'));
      }
      return parseLabelSelector(text);
    }
  }
  throw new ExpectedError(describeMissing(range));
}

/** The mirror of a static pod has another uid than its logs. */
const isSamePod = (local: LoggedPod, { name, uid }: SelectedPod): boolean =>
  local.name === name && (local.isStatic === true || local.uid === uid);

const listedPodsMax = 5;

class WorkloadLogs {
  readonly #io: CommandIo;
  readonly #request: PodLogRequest;
  readonly #pods: SelectedPods;
  readonly #follows: boolean;
  /** By name and uid, because the pod of a StatefulSet keeps its name. */
  readonly #printers = new Map<string, PodPrinter>();
  #warnings: readonly string[] = [];

  constructor(io: CommandIo, request: PodLogRequest, pods: SelectedPods, follows: boolean) {
    this.#io = io;
    this.#request = request;
    this.#pods = pods;
    this.#follows = follows;
  }

  async run(): Promise<void> {
    try {
      const absent = await this.#addPods(this.#request.tail);
      if (!this.#follows) {
        await this.#warn();
        if (this.#printers.size === 0) {
          throw new ExpectedError(this.#describeAbsent(absent));
        }
      }
      if (this.#printers.size === 0 || absent.length > 0) {
        await this.#note(this.#describeAbsent(absent));
      }
      await (this.#follows ? this.#follow() : this.#printAll());
    } finally {
      await Promise.all([...this.#printers.values()].map(({ follower }) => follower.close()));
    }
  }

  async #printAll(): Promise<void> {
    const printers = [...this.#printers.values()];
    if (printers.every(({ follower }) => follower.containers.length === 0)) {
      throw new ExpectedError(`no pod of ${safeText(this.#request.pod.name)} on this host has such a log`);
    }
    for (const printer of printers) {
      await printer.printToEnd();
    }
  }

  /** Each pod prints one block in its turn. New pods are also found while another pod writes without a pause. */
  async #follow(): Promise<void> {
    const { signal, now } = this.#io;
    let refreshedMs = now();
    while (!signal.aborted) {
      let isBusy = false;
      for (const printer of this.#printers.values()) {
        isBusy = (await printer.printBlock()) || isBusy;
      }
      await this.#warn();
      if (!isBusy) {
        await sleep(pollMs, undefined, { signal }).catch(() => undefined);
      }
      if (!isBusy || now() - refreshedMs > pollMs) {
        await this.#refresh();
        refreshedMs = now();
      }
    }
  }

  async #refresh(): Promise<void> {
    for (const [id, printer] of this.#printers) {
      await printer.refresh();
      if (printer.follower.isGone) {
        await printer.printToEnd();
        await printer.note('the pod has left this host');
        await printer.follower.close();
        this.#printers.delete(id);
      }
    }
    await this.#addPods(undefined);
  }

  /** Opens the logs of the pods that are new on this host. Returns the pods that have no logs here. */
  async #addPods(tail: number | undefined): Promise<readonly SelectedPod[]> {
    const host = openHost(this.#io.env);
    const { root, pod: workload } = this.#request;
    const logged = (await listLoggedPods(host, root)).filter(
      ({ namespace }) => namespace === workload.namespace,
    );
    const absent: SelectedPod[] = [];
    for (const selected of this.#pods.all) {
      const pod = logged.find((local) => isSamePod(local, selected));
      const id = pod?.isStatic === true ? pod.name : `${selected.name}_${selected.uid}`;
      if (pod === undefined) {
        absent.push(selected);
      } else if (!this.#printers.has(id)) {
        const request = { ...this.#request, pod, tail };
        const printer = new PodPrinter(this.#io, request, true);
        this.#printers.set(id, printer);
        await printer.open();
        if (printer.follower.containers.length === 0) {
          await printer.note(`${await explainNoContainer(host, request)}${this.#follows ? '; waiting' : ''}`);
        }
      }
    }
    return absent;
  }

  #describeAbsent(absent: readonly SelectedPod[]): string {
    const { namespace, name: workload } = this.#request.pod;
    const [first] = absent.filter(({ node }) => node !== '');
    if (absent.length === 0) {
      return safeText(`no pod of ${workload} was found in namespace ${namespace}`);
    }
    const all = formatCount(absent.length + this.#printers.size, 'pod');
    const lines = [
      `${workload} has ${all}, and this host has no logs of ${absent.length}:`,
      ...absent
        .slice(0, listedPodsMax)
        .map(({ name, node }) => `  ${name}  ${node ? `on ${node}` : 'not scheduled'}`),
      ...(absent.length > listedPodsMax ? [`  and ${absent.length - listedPodsMax} more`] : []),
    ].map((line) => safeText(line));
    const request = first && { ...this.#request, pod: { namespace, name: first.name } };
    const advice = request ? ['for a pod on another node, use:', formatKubectl(request, this.#follows)] : [];
    return [...lines, ...advice].join('\n');
  }

  /** Prints each warning once, when it becomes true. */
  async #warn(): Promise<void> {
    for (const gap of this.#pods.takeGaps()) {
      await this.#note(`${describeHistoryGap(gap)}; the pods are read again`);
    }
    const { problem, unchecked } = this.#pods;
    const isIdle = this.#follows && this.#printers.size === 0;
    const warnings = [
      ...(problem === undefined ? [] : [`new pods are not found: ${safeText(problem)}`]),
      ...(unchecked.count === 0 ? [] : [describeUnchecked(unchecked)]),
      ...(isIdle ? [`waiting for a pod of ${safeText(this.#request.pod.name)} on this host`] : []),
    ];
    for (const warning of warnings.filter((each) => !this.#warnings.includes(each))) {
      await this.#note(warning);
    }
    this.#warnings = warnings;
  }

  #note(text: string): Promise<void> {
    return write(this.#io.stderr, `etcdscope: ${text}\n`);
  }
}
