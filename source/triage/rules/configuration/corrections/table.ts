import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import type { Steps } from '../../../result/finding.js';
import type { CauseAdvice } from '../../start/cause-advice.js';

export type Adviser<Details> =
  Steps | ((details: Details, etcd: HostEtcd | undefined) => Steps | CauseAdvice);

/** The correction for each kind of details. */
export type CorrectionTable<Details extends { readonly kind: string }> = {
  readonly [Kind in Details['kind']]: Adviser<Details & { readonly kind: Kind }>;
};
