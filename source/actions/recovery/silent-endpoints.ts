/** The guide for given endpoints at which nothing responds, such as a port forward that has ended. */

import { capitalize } from '../../base/text/sentence.js';
import { reopenTunnel } from '../../triage/advise.js';
import type { SilentEndpoints } from '../../triage/evidence/cluster/silent-endpoints.js';
import type { RecoveryGuide } from './outline.js';

/** Has no command, because here it would act on this host's member. */
export const describeForeignSilence = (
  { quorum, members, best }: RecoveryGuide,
  { title }: SilentEndpoints,
): RecoveryGuide => ({
  quorum,
  members,
  best,
  title,
  first: [
    `${capitalize(reopenTunnel)}.`,
    'Do not recover anything on this host for that. If the members of that cluster run on hosts, run recover there, without endpoints.',
  ],
  ways: [],
});

/** Without root, the member of a Kubernetes master is not seen, so the steps for hosts get a warning. */
export const describeTunnelDoubt = (silent: SilentEndpoints | undefined): readonly string[] =>
  silent === undefined
    ? []
    : [
        `${capitalize(silent.title)}. ${capitalize(reopenTunnel)}.`,
        'The rest is only for members that run on hosts. On a Kubernetes node, it would act on the node’s own etcd.',
      ];
