import type { LoggedChange } from '../../../../../node-core/offline/history/log-history.js';
import { type ByteString, fromBytes, prefixEnd } from '../../../../base/bytes/byte-string.js';
import type { ChangeReader, KeySelection } from '../../timeline/change-reader.js';
import { countRevisions } from '../../timeline/cluster-marks.js';
import { findRegistryPlace } from '../../timeline/registry-places.js';
import { boundRevisions } from '../../timeline/time-bounds.js';
import type { Timeline } from '../../timeline/timeline.js';
import { type Activity, noActivity } from './activity.js';
import { ActivityReader, mayShowActivity } from './activity-reader.js';

interface ActivityPorts {
  readonly reader: ChangeReader;
  /** Awaited after each page, with the number of its revisions. */
  readonly pace: (revisions: number) => Promise<unknown>;
}

/** Leaves out the Events and the Leases of the nodes, which are most of a cluster's changes. */
function listSelections(root: ByteString): readonly KeySelection[] {
  const [events, nodeLeases] = [`${root}events/`, `${root}leases/kube-node-lease/`];
  return [
    { from: root, to: events },
    { from: prefixEnd(events), to: nodeLeases },
    { from: prefixEnd(nodeLeases), to: prefixEnd(root) },
  ];
}

/**
 * Reads the values of a timeline's revisions. It asks etcd for no previous value.
 * @throws EtcdError, NoLogError
 */
export async function readActivity(timeline: Timeline, { reader, pace }: ActivityPorts): Promise<Activity> {
  const { root, clock, holes, endMs = 0 } = timeline;
  const activity = new ActivityReader(noActivity);
  const note = async (
    revision: number,
    { isDeletion, kv: stored, previous }: LoggedChange,
  ): Promise<void> => {
    const key = fromBytes(stored.key);
    const place = isDeletion ? undefined : findRegistryPlace([root ?? ''], key);
    const kv = place && (await reader.decrypt(stored));
    if (place !== undefined && kv !== undefined && mayShowActivity(place, kv.value)) {
      const time = boundRevisions(clock, revision);
      const unknownRevisions = countRevisions(holes.filter(({ toRevision }) => toRevision < revision));
      activity.note(
        { key, place, revision, time, floorMs: time.earliestMs, unknownRevisions },
        { kv, previous: typeof previous === 'string' ? previous : await reader.decrypt(previous) },
      );
    }
  };
  for (const keys of root === undefined ? [] : listSelections(root)) {
    for await (const { revisions } of reader.readPages(keys, timeline, 'both', {
      isPreviousOptional: true,
    })) {
      // An API server writes one key in a revision. Other writers restore or import objects.
      for (const {
        revision,
        changes: [change, other],
      } of revisions) {
        if (change !== undefined && other === undefined) {
          await note(revision, change);
        }
      }
      await pace(revisions.length);
    }
  }
  return activity.take(endMs);
}
