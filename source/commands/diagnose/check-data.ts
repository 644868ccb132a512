import type { EtcdClient } from '../../etcd/client/api.js';
import { comparisonCost } from '../../triage/evidence/cluster/comparison-cost.js';
import type { ClusterEvidence, DataCheck, MemberEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeRefusal,
  findRespondingMembers,
  memberLabel,
} from '../../triage/evidence/cluster/responding-members.js';
import { describeNoMembers } from '../../triage/evidence/sql-store/store.js';
import { compareData } from '../../triage/probe.js';
import { confirmCost } from '../shared/ask-line.js';
import type { FlagSpec, Invocation } from '../shared/command.js';
import { writeHint } from '../shared/output/hint.js';
import { withProgress } from '../shared/progress.js';

export const dataFlag: FlagSpec = {
  name: 'data',
  type: 'boolean',
  description: 'also compare the data of all members; each member reads its whole database to do so',
};

/** Compares the data of the members that respond. undefined when fewer than two do. */
export async function checkData(
  client: EtcdClient,
  probed: ClusterEvidence,
  isAgreed: boolean,
  io: Invocation['io'],
): Promise<DataCheck | undefined> {
  if (probed.sqlStore !== undefined) {
    await writeHint(io, `${describeNoMembers(probed.sqlStore)} whose data could be compared\n`);
    return undefined;
  }
  const responding = findRespondingMembers(probed).length;
  if (responding < 2) {
    const what = responding === 0 ? 'no member responds' : 'only one member responds';
    const reason = describeRefusal(probed.members);
    await writeHint(io, `${what}, so there is no data to compare${reason ? `; ${reason}` : ''}\n`);
    return undefined;
  }
  await confirmCost(`Comparing ${comparisonCost(probed)}.`, isAgreed, io);
  return withProgress(io, ({ signal, onProgress }) => {
    const report = (member: MemberEvidence, index: number, count: number): void =>
      onProgress(`reading the data of ${memberLabel(member)}, ${index + 1} of ${count}`);
    return compareData({ client, nowMs: io.now, signal, report }, probed);
  });
}
