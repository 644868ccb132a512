import type { Group } from '../../../base/collections.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import type { BrokenPath } from '../../evidence/peers/broken-paths.js';
import type { Title } from '../../evidence/title.js';
import type { Advice } from '../../result/finding.js';

export type PathAdvice = Advice & Title;

/** The broken paths of one kind, with the words that name their members. */
export interface Subject {
  readonly evidence: ClusterEvidence;
  readonly group: Group<BrokenPath>;
  readonly names: string;
  /** `the host of m2` */
  readonly hosts: string;
  /** Chooses the form for one member or for several. */
  choose(one: string, several: string): string;
}
