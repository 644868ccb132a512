/** Gives a diagnosis its last hour. The WAL is read next to the probes, and etcd is asked to replay nothing. */

import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from '../../etcd/client/api.js';
import { EtcdError, isAccessRefusal } from '../../etcd/client/errors.js';
import { findUrlHost } from '../../host/network/address-syntax.js';
import { isLocal } from '../../host/network/local-address.js';
import { ignoreGaps } from '../../host/probe-budget.js';
import type { Timeline } from '../../keyspace/history/timeline/timeline.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findServingOnHost } from '../../triage/evidence/host/own-member.js';
import { findKubernetes, type Observations } from '../../triage/evidence/observations.js';
import { judge } from '../../triage/judge.js';
import type { RecentPast } from '../../triage/result/recent/recent-past.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import type { DiagnosisView } from './diagnosis-text.js';

interface PastReader {
  /** Begins to read the WAL if a member may serve on this host. */
  readonly start: (first: ClusterEvidence) => void;
  /** Stops reading, so that the WAL delays no verdict, and judges what was read. */
  finish(observations: Observations): Promise<DiagnosisView['recent']>;
  /** Stops reading, and throws the error. */
  readonly cancel: (error: unknown) => never;
}

/** An hour of a small cluster. More could not be read while the probes run. */
const walBytesMax = 16 << 20;

/** A read that is stopped returns its newest part at once, unless it waits for a disk. */
const lastPartMs = 100;

/** No file of the host names an etcd that was started by hand. The search for the WAL finds its process. */
export const mayServeOnHost = (evidence: ClusterEvidence): boolean =>
  findServingOnHost(evidence) !== undefined ||
  evidence.members.some(
    ({ status, clientUrls }) => status.known && clientUrls.map(findUrlHost).some(isLocal),
  );

export const judgeRecent = (observations: Observations, timeline?: Timeline): RecentPast =>
  judge.judgePast({
    evidence: observations.etcd,
    timeline,
    mirrorPods: findKubernetes(observations)?.controlPlanePods,
  });

export function createPastReader(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): PastReader {
  const { io } = invocation;
  const stop = new AbortController();
  let reading: Promise<Timeline | undefined> | undefined;
  let isReading = false;
  let hasFailed = false;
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
        isReading = true;
        // The past is only information, so a failed read changes no verdict.
        reading = ignoreGaps(read)
          .catch((error: unknown) => {
            // A user who may read no keys misses nothing that `timeline` could show.
            hasFailed = !(error instanceof EtcdError && isAccessRefusal(error));
            return undefined;
          })
          .finally(() => {
            isReading = false;
          });
      }
    },
    async finish(observations) {
      const isStopped = isReading;
      stop.abort();
      const timeline = await Promise.race([reading, pause(lastPartMs, undefined, { ref: false })]);
      const isPartial = isStopped || timeline?.isAtLimit === true;
      return {
        past: judgeRecent(observations, timeline),
        nowMs: io.now(),
        ...((hasFailed || isPartial) && { walRead: hasFailed ? 'failed' : 'partial' }),
      };
    },
    cancel(error) {
      stop.abort();
      throw error;
    },
  };
}
