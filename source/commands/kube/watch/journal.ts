import { finishSteps } from '../../../base/steps.js';
import type { Json } from '../../../base/text/json-output.js';
import { clockTime, formatCount } from '../../../base/text/quantities.js';
import { rowText } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { describeHistoryGap } from '../../../kubernetes/objects/history-gap.js';
import type { PodView } from '../../../kubernetes/tail/pod-view.js';
import type { TailPicture } from '../../../kubernetes/tail/tail-picture.js';
import { identifyPod, isQuiet, type WorkloadView } from '../../../kubernetes/tail/workload-view.js';
import {
  areOutdated,
  compareNames,
  describeAuthor,
  describeFold,
  describePod,
  describeProgress,
  describeScaling,
  describeVersion,
  listFolds,
  nameFold,
  nameNodes,
  namePods,
  nameWorkload,
  stateSign,
  sumUpPods,
  sumUpWorkloads,
} from '../../../kubernetes/tail/workload-words.js';
import type { CommandIo } from '../../shared/command.js';
import { createPrinter, type Printer } from '../../shared/output/printer.js';
import { linesText, write } from '../../shared/output/write.js';
import { podJson, workloadJson } from './json.js';

/** The last printed state of a workload and of each of its pods. */
interface Printed {
  readonly view: WorkloadView;
  readonly head: string;
  readonly pods: ReadonlyMap<string, string>;
}

/** More pods that become ready at once are only counted. */
const readyPodsMax = 3;

const namesWidthMax = 80;

/** Appends what differs from the last picture, as lines of text or of JSON. */
export class TailJournal {
  readonly intervalMs = 1_000;
  readonly #io: CommandIo;
  readonly #printer: Printer;
  readonly #listsAll: boolean;
  readonly #isJson: boolean;
  #printed: ReadonlyMap<string, Printed> | undefined;
  #notes: readonly string[] = [];
  #isCut = false;
  #rereads = -1;
  #historyGaps: TailPicture['historyGaps'] = [];

  /** @param listsAll false to sum up the quiet workloads of the first picture */
  constructor(io: CommandIo, isJson: boolean, listsAll: boolean) {
    this.#listsAll = listsAll;
    this.#isJson = isJson;
    this.#io = io;
    this.#printer = createPrinter({ flags: new Map(), io }, isJson ? 'json' : 'simple');
  }

  /** @param isPast true if the time of the picture is an estimate */
  async show(picture: TailPicture, isPast = false): Promise<void> {
    const { views, nowMs } = picture;
    if (views === undefined) {
      return;
    }
    await this.#printStream(picture, isPast);
    const before = this.#printed;
    const now = new Map(views.map((view) => [view.id, toPrinted(view, this.#isJson)]));
    this.#printed = now;
    const sumsUp = before === undefined && views.length > 1 && !this.#listsAll;
    const when = { time: new Date(nowMs).toISOString(), replayed: isPast || undefined };
    const toRecord = (json: () => Json, lines: () => readonly string[]) => ({
      json,
      text: () => linesText(lines().map((line) => `${isPast ? '~' : ''}${clockTime(nowMs)}  ${line}`)),
    });
    const changed = [...now.values()].flatMap(({ view, head, pods }) => {
      const old = before?.get(view.id);
      const isNews = (pod: PodView): boolean =>
        before === undefined
          ? pod.trouble !== undefined
          : old?.pods.get(identifyPod(pod.facts)) !== pods.get(identifyPod(pod.facts));
      const news = view.pods.filter(isNews).sort(compareNames);
      const isKnown = head === old?.head || (view.hasLeft && old?.view.hasLeft === true);
      if (isKnown && news.length === 0) {
        return [];
      }
      const json = () => ({ type: 'workload', ...when, ...workloadJson(view), pods: news.map(podJson) });
      // Later, a line for each step of each pod would bury the failures.
      const waiting = before === undefined ? view.pods.filter(({ wait }) => wait).sort(compareNames) : [];
      return [
        toRecord(json, () => (sumsUp && isQuiet(view) ? [] : describeNews(view, news, waiting, nowMs))),
      ];
    });
    const gone = [...(before?.values() ?? [])].flatMap(({ view }) => {
      const json = () => ({ type: 'gone', ...when, namespace: view.namespace, ...view.workload });
      return now.has(view.id) || view.hasLeft
        ? []
        : [toRecord(json, () => [`− ${rowText(nameWorkload(view))}  gone`])];
    });
    await this.#printer.printRecords([...changed, ...gone]);
    const quiet = sumsUp ? views.filter(isQuiet) : [];
    await this.#printer.hint(
      quiet.length === 0 ? '' : `${finishSteps(sumUpWorkloads(quiet, 'unlisted workload'))}\n`,
    );
  }

  /** The state of the connection goes to stderr, or into the JSON Lines, as in `etcdscope watch`. */
  async #printStream(
    { stream, rereads, cost, gaps, historyGaps, views = [] }: TailPicture,
    isPast: boolean,
  ): Promise<void> {
    const unreported = historyGaps.filter((gap) => !this.#historyGaps.includes(gap));
    this.#historyGaps = historyGaps;
    await write(
      this.#io.stderr,
      linesText(unreported.map((gap) => `${describeHistoryGap(gap)}; all objects are read again`)),
    );
    const records: { readonly json: Json; readonly note: string }[] = [];
    if (stream.kind === 'cut' && !this.#isCut) {
      records.push({
        json: { type: 'interrupted', error: stream.reason },
        note: `interrupted: ${safeText(stream.reason)} Retrying …`,
      });
    }
    if (rereads !== this.#rereads) {
      const found = views.length === 0 && !isPast ? '; nothing matches' : '';
      records.push({ json: { type: rereads === 0 ? 'read' : 'reread' }, note: `${cost}${found}` });
    } else if (stream.kind === 'live' && this.#isCut) {
      records.push({ json: { type: 'resumed' }, note: 'connected again' });
    }
    const newGaps = gaps.filter((gap) => !this.#notes.includes(gap));
    [this.#isCut, this.#rereads, this.#notes] = [stream.kind === 'cut', rereads, gaps];
    await this.#printer.printRecords(
      records.map(({ json, note }) => ({ json: () => json, notes: () => `${note}\n` })),
    );
    await write(this.#io.stderr, linesText(newGaps));
  }
}

/** Leaves out all that changes with the time alone. */
function toPrinted(view: WorkloadView, isJson: boolean): Printed {
  const { trouble, blocker, images, facts } = view;
  const head = [
    describeProgress(view),
    isJson && view.replicas.ready,
    sumUpPods(view),
    trouble?.cause,
    trouble?.severity,
    blocker?.cause,
    facts?.hold,
    ...images.values(),
  ].join(' ');
  const describe = ({ stage, trouble, hasLeft }: PodView): string =>
    hasLeft ? 'left' : `${stage} ${trouble?.cause} ${trouble?.restarts}`;
  return { view, head, pods: new Map(view.pods.map((pod) => [identifyPod(pod.facts), describe(pod)])) };
}

const joinParts = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('  ');

/** Each line names its workload, so that it can be found with grep. */
function describeNews(
  view: WorkloadView,
  news: readonly PodView[],
  waiting: readonly PodView[],
  nowMs: number,
): readonly string[] {
  const name = rowText(nameWorkload(view));
  // A fold is printed with all its pods once one of them is new in it.
  const isNews = new Set(news);
  const folds = finishSteps(listFolds(view)).filter(
    ({ pods }) => pods.length === 0 || pods.some((pod) => isNews.has(pod)),
  );
  const untroubled = news.filter(({ trouble }) => trouble === undefined);
  const ready = untroubled.filter(({ stage, hasLeft }) => stage === 'ready' && !hasLeft);
  const more = ready.length - readyPodsMax;
  return [
    `${stateSign(view.state).text} ${joinParts(name, describeVersion(view), describeAuthor(view, nowMs), describeScaling(view, nowMs), describeProgress(view), sumUpPods(view))}`,
    ...[
      ...folds.map((fold) =>
        joinParts(
          fold.pods.length === 0 ? '' : nameFold(view, fold.pods, namesWidthMax),
          `${describeFold(fold)}${areOutdated(fold.pods) ? ' (old)' : ''}`,
          nameNodes(fold.pods),
          safeText(fold.trouble.detail),
        ),
      ),
      ...[...untroubled.filter(({ hasLeft }) => hasLeft), ...ready.slice(0, readyPodsMax), ...waiting].map(
        (pod) => joinParts(namePods([pod]), describePod(pod, nowMs), nameNodes([pod])),
      ),
      ...(more > 0 ? [`${formatCount(more, 'more pod')} ready`] : []),
    ].map((line) => `  ${name}  ${line}`),
  ];
}
