/** Derives the last change of a workload's template from its ReplicaSets or ControllerRevisions. */

import { minuteMs } from '../../base/text/quantities.js';
import type { Images } from './object-facts.js';
import type { PodFacts } from './pod-facts.js';
import type { WorkloadFacts } from './workload-facts.js';

export interface Rollout {
  /** The version that has the workload's template. Undefined until its controller has created that version. */
  readonly current: WorkloadFacts | undefined;
  /** The images before the change. Undefined for the first template. */
  readonly previous: Images | undefined;
  /** True if the template is one that the workload had before. */
  readonly isRollback: boolean;
  readonly writer: string | undefined;
  readonly atMs: number | undefined;
}

/** Admission webhooks add containers to a version, and give its images another registry or a digest. */
export function hasImages(
  version: Pick<WorkloadFacts, 'images'>,
  { images }: Pick<WorkloadFacts, 'images'>,
): boolean {
  const identify = (image: string): string => dropPath(image).replace(/@.*/su, '');
  return [...images].every(([name, image]) => identify(version.images.get(name) ?? '') === identify(image));
}

/** Timestamps have whole seconds, and come from the clocks of several API servers. */
const skewMs = 2_000;

export function findRollout(workload: WorkloadFacts, versions: readonly WorkloadFacts[]): Rollout {
  const [newest, second] = versions.toSorted(
    (one, other) =>
      other.revision - one.revision ||
      (other.createdMs ?? 0) - (one.createdMs ?? 0) ||
      (one.key < other.key ? 1 : -1),
  );
  const current = newest && hasImages(newest, workload) ? newest : undefined;
  const previous = current === undefined ? newest : second;
  const isRollback = (current?.createdMs ?? Number.POSITIVE_INFINITY) < (previous?.createdMs ?? 0);
  // A manager's time is the time of its last write of any field. It counts only if it fits the new version.
  const madeMs = isRollback ? undefined : (current ?? (previous ? undefined : workload))?.createdMs;
  const { writer, progressedMs = Number.POSITIVE_INFINITY } = workload;
  const earliestMs = Math.max(previous?.createdMs ?? 0, (madeMs ?? 0) - minuteMs);
  const latestMs = madeMs ?? (isRollback ? progressedMs : Number.POSITIVE_INFINITY);
  const fits = writer !== undefined && writer.atMs >= earliestMs && writer.atMs <= latestMs + skewMs;
  return {
    current,
    previous: previous?.images,
    isRollback,
    writer: fits ? writer.name : undefined,
    atMs: fits ? writer.atMs : madeMs,
  };
}

/** True if a pod was made from an earlier template. A StatefulSet labels pods with the version's whole name. */
export function isOutdated({ owner, templateHash }: PodFacts, { current, previous }: Rollout): boolean {
  if (previous === undefined || current === undefined) {
    return previous !== undefined;
  }
  return owner?.kind === 'ReplicaSet' ? owner.name !== current.name : !current.name.endsWith(templateHash);
}

/** `1.5.0` of `registry.acme.io:5000/shop/web:1.5.0`, or the beginning of a digest. */
function splitImage(image: string): { readonly repository: string; readonly version: string } {
  const [, repository = '', tag, digest] = /^(.*?)(?::([^:/@]+))?(?:@\w+:(\w{0,7})\w*)?$/su.exec(image) ?? [];
  return { repository, version: tag ?? digest ?? 'latest' };
}

/** `web:1.5.0` of `registry.acme.io/shop/web:1.5.0`. A digest keeps its beginning. */
export const dropPath = (image: string): string =>
  image.replace(/^.*\//su, '').replace(/(@\w+:\w{7})\w+$/u, '$1');

/** Returns the shortest forms that tell two images apart. */
function contrastImages(from: string, to: string): readonly string[] {
  const [one, other] = [splitImage(from), splitImage(to)];
  if (one.repository === other.repository && one.version !== other.version) {
    return [one.version, other.version];
  }
  return dropPath(from) === dropPath(to) ? [from, to] : [dropPath(from), dropPath(to)];
}

/** `1.4.2 → 1.5.0`, with the container's name unless it is the first. Without a change of images: `1.5.0`. */
export function describeImages(images: Images, previous: Images | undefined): string {
  const changes = [...images].flatMap(([name, image], index) => {
    const from = previous === undefined ? image : previous.get(name);
    if (from === undefined) {
      return [`+ ${name}`];
    }
    return from === image
      ? []
      : [`${index === 0 ? '' : `${name} `}${contrastImages(from, image).join(' → ')}`];
  });
  const [first] = images.values();
  const tag = first === undefined ? '' : splitImage(first).version;
  // A number alone would read like a count.
  const version = /^\d+$/u.test(tag) ? dropPath(first ?? '') : tag;
  return changes.join(', ') || (previous === undefined ? version : `${version}, new template`);
}
