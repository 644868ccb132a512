/** Gives a diagnosis its last hour. The WAL is read next to the probes, and etcd is asked to replay nothing. */

import { setTimeout as pause } from 'node:timers/promises';
import { currentRun } from '../../base/current-run.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError, isAccessRefusal } from '../../etcd/client/errors.js';
import { findUrlHost } from '../../host/network/address-syntax.js';
import { isLocal } from '../../host/network/local-address.js';
import { ignoreGaps } from '../../host/probe-budget.js';
import type { RecentTimeline } from '../../keyspace/history/recent/recent-timeline.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findServingOnHost, listLocalViews } from '../../triage/evidence/host/own-member.js';
import { findKubernetes, type Observations } from '../../triage/evidence/observations.js';
import { judge } from '../../triage/judge.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import type { RecentView } from './past-text.js';

interface PastReader {
  /** Begins to read the WAL if a member may serve on this host. */
  readonly start: (first: ClusterEvidence) => void;
  /** Judges what was read so far. */
  peek(observations: Observations): RecentView;
  /** Waits for the WAL for a limited time, and judges what was read. */
  finish(observations: Observations): Promise<RecentView>;
  /** Stops reading, and throws the error. */
  readonly cancel: (error: unknown) => never;
}

/** An hour of a small cluster. More would slow down the probes. */
const walBytesMax = 16 << 20;

/** A pipe may lead to Nagios, which ends a check after 10 s. As a multiple of `--command-timeout`. */
const pipeTimeouts = 1.9;

/** A read that is stopped returns its newest part at once, unless it waits for a disk. */
const lastPartMs = 100;

/** No file of the host names an etcd that was started by hand. The search for the WAL finds its process. */
export const mayServeOnHost = (evidence: ClusterEvidence): boolean =>
  listLocalViews(evidence).some(findServingOnHost) ||
  evidence.members.some(
    ({ status, clientUrls }) => status.known && clientUrls.map(findUrlHost).some(isLocal),
  );

export function judgeRecent(
  observations: Observations,
  nowMs: number,
  wal: RecentView['wal'],
  timeline?: RecentTimeline,
): RecentView {
  const mirrorPods = findKubernetes(observations)?.controlPlanePods;
  return { past: judge.judgePast({ evidence: observations.etcd, timeline, mirrorPods }), nowMs, wal };
}

export function createPastReader(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): PastReader {
  const { io } = invocation;
  const stop = new AbortController();
  let reading: Promise<void> | undefined;
  let timeline: RecentTimeline | undefined;
  let wal: RecentView['wal'] = 'not-read';
  const peek = (observations: Observations) => judgeRecent(observations, io.now(), wal, timeline);
  const read = async () => {
    const [{ readWalTimeline }, { createPacedReads }] = await Promise.all([
      import('../../keyspace/history/recent/recent-timeline.js'),
      import('../../keyspace/paced-reads.js'),
    ]);
    const { openHistory, openKeyring, registryRoot } = target;
    const [reads, signal] = [createPacedReads(client, io), AbortSignal.any([io.signal, stop.signal])];
    return readWalTimeline({
      client,
      openHistory,
      openKeyring,
      registryRoot,
      reads,
      isFile: false,
      walBytesMax,
      signal,
    });
  };
  return {
    start(first) {
      if (
        reading === undefined &&
        mayServeOnHost(first) &&
        first.quorumRead.known &&
        first.sqlStore === undefined
      ) {
        wal = 'late';
        // The past is only information, so a failed read changes no verdict.
        reading = ignoreGaps(read).then(
          (result) => {
            [timeline, wal] = [result, describeRead(result, stop.signal.aborted)];
          },
          (error: unknown) => {
            // A user who may read no keys misses nothing that `timeline` could show.
            wal = error instanceof EtcdError && isAccessRefusal(error) ? 'not-read' : 'failed';
          },
        );
      }
    },
    peek,
    async finish(observations) {
      const { commandTimeoutMs } = client;
      const leftMs = pipeTimeouts * commandTimeoutMs - (performance.now() - currentRun().startMs);
      // A run that is already too late for such a check has nothing to lose.
      const waitMs =
        io.stdout.isTTY === true || leftMs < 0 ? commandTimeoutMs : Math.min(commandTimeoutMs, leftMs);
      await Promise.race([reading, pause(waitMs, undefined, { ref: false })]);
      stop.abort();
      await Promise.race([reading, pause(lastPartMs, undefined, { ref: false })]);
      return peek(observations);
    },
    cancel(error) {
      stop.abort();
      throw error;
    },
  };
}

function describeRead(timeline: RecentTimeline | undefined, isStopped: boolean): RecentView['wal'] {
  if (timeline?.activity === undefined) {
    return isStopped ? 'late' : 'not-read';
  }
  return timeline.isAtLimit === true ? 'partial' : 'read';
}
