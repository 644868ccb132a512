import { formatList } from '../../../../base/text/format-list.js';
import type { Row } from '../../../../base/text/row.js';
import type { OwnMember } from '../../../../local/cluster/own-members.js';
import { paragraph } from '../../../components/plan-rows.js';
import type { OwnState } from '../../own-cluster.js';

/** Returns the state of a process in at most eight cells. */
export const describeProcess = ({ state }: OwnMember): string => (state === 'ended' ? 'crashed' : state);

/** Says between which members the network is cut. Each cut is named once. */
export function cutRows(own: OwnState | undefined, width: number): readonly Row[] {
  const members = own?.members ?? [];
  return members.flatMap(({ name, cutFrom }, at) => {
    const later = cutFrom.filter((other) => members.findIndex((each) => each.name === other) > at);
    return later.length === 0
      ? []
      : paragraph(`▲ no network between ${name} and ${formatList(later)}`, width, 'warning');
  });
}
