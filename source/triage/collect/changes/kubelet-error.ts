/** Finds the kubelet's own reason why a static pod does not run, in its journal or its Events. */

import { readUnitJournal } from '../../../host/logs/journal.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { findRuns } from '../../../host/logs/runs.js';
import { findYamlValue } from '../../../host/yaml/yaml-value.js';
import { findStartError } from '../start/supervisor/pod-errors.js';
import type { Comparison, PodFile } from './context.js';

export interface KubeletError {
  readonly text: string;
  /** True if waiting does not help. False for a failed probe, because the probes of a starting program fail too. */
  readonly isFinal: boolean;
}

/** The kubelet repeats an error about a pod at least every five minutes. */
const ageMaxMs = 10 * 60_000;

export async function findKubeletError(
  { host, history, node, nowMs }: Comparison,
  file: PodFile,
): Promise<KubeletError | undefined> {
  const { program, manifest, changedAtMs = 0 } = file;
  const sinceMs = Math.max(nowMs - ageMaxMs, changedAtMs - 1_000);
  const run = findRuns(await readUnitJournal(host, 'kubelet')).at(-1);
  const entry = findStartError(run?.entries ?? [], { program, manifest: manifest.path, sinceMs });
  if (entry !== undefined) {
    return { text: quoteLine(entry), isFinal: true };
  }
  // The kubelet logs no failed probe unless it is verbose, but it writes an Event.
  const event = ((await history.list(`events/kube-system/${program}-${node}.`)) ?? [])
    .map((each) => (name: string) => String(findYamlValue(each, name) ?? ''))
    .filter(
      (read) =>
        read('type') === 'Warning' &&
        read('reason') !== 'BackOff' &&
        Date.parse(read('lastTimestamp')) >= sinceMs,
    )
    .toSorted((one, other) => one('lastTimestamp').localeCompare(other('lastTimestamp')))
    .at(-1);
  return (
    event && { text: quoteLine({ message: event('message') }), isFinal: event('reason').startsWith('OutOf') }
  );
}
