import { toBytes } from '../base/bytes/byte-string.js';
import { byteSize, formatCount } from '../base/text/quantities.js';
import { keyText } from '../base/text/safe-text.js';
import type { MomentPorts } from './history/find-moment.js';
import { sumOfRows } from './search/describe-usage.js';
import { sampleUsage, surveyUsage, type UsagePorts, type UsageRow } from './search/usage.js';
import type { UsageBy } from './search/usage-groups.js';
import { UsageError } from './search/usage-survey.js';
import { defaultSeparator } from './tree/separator.js';

/** A plan must not wait for long, and its reads must not load a cluster that is in trouble. */
const timeMaxMs = 5_000;
const kindsShown = 3;

/**
 * Says which kinds of Kubernetes, or else which directories, have most of the current data, and estimates its size.
 * Empty when that cannot be found out in a few seconds.
 */
export async function describeLargestKinds(
  ports: MeasuringPorts,
): Promise<{ readonly usage: readonly string[]; readonly liveBytes: number | undefined }> {
  const rows = (await measureKinds(ports))?.rows;
  return { usage: describeRows(rows ?? []), liveBytes: rows && sumOfRows(rows).bytes };
}

export type MeasuringPorts = Pick<MomentPorts, 'reads' | 'registryRoots' | 'signal'>;

/** The keys and bytes of each kind of Kubernetes, or else of each directory. */
export interface MeasuredKinds {
  readonly by: UsageBy;
  readonly rows: readonly UsageRow[];
}

/** Counts keys, and reads a few values of each kind. Undefined when that cannot be done in a few seconds. */
export async function measureKinds({
  reads,
  registryRoots,
  signal,
}: MeasuringPorts): Promise<MeasuredKinds | undefined> {
  if (reads === undefined) {
    return undefined;
  }
  const limit = AbortSignal.timeout(timeMaxMs);
  const either = signal === undefined ? limit : AbortSignal.any([signal, limit]);
  const ports: UsagePorts = { ...reads, signal: either, ...(registryRoots && { registryRoots }) };
  try {
    return await measure('kind', ports).catch((error: unknown) =>
      error instanceof UsageError ? measure('prefix', ports) : undefined,
    );
  } catch {
    return undefined;
  }
}

async function measure(by: UsageBy, ports: UsagePorts): Promise<MeasuredKinds> {
  const survey = await surveyUsage({ by, prefix: '', separator: defaultSeparator, depth: 1 }, ports);
  return { by, rows: await sampleUsage(survey, false, ports) };
}

function describeRows(rows: readonly UsageRow[]): readonly string[] {
  const { keys, bytes = 0, sampled } = sumOfRows(rows);
  if (keys === 0) {
    return [];
  }
  const largest = rows
    .toSorted((one, other) => (other.estimate?.bytes ?? 0) - (one.estimate?.bytes ?? 0))
    .slice(0, kindsShown)
    .map(({ group, estimate }) => {
      const name = group.name === '' ? 'others' : keyText(toBytes(group.path ?? group.name));
      return `${name} ${byteSize(estimate?.bytes ?? 0)}`;
    });
  const where = rows.every(({ group }) => group.name === '') ? '' : `, most in ${largest.join(', ')}`;
  const about = sampled < keys ? 'about ' : '';
  return [
    `Current values: ${about}${byteSize(bytes)} in ${formatCount(keys, 'key')}${where}. The rest is history, leases and overhead.`,
  ];
}
