/** Moves a member while `--new-cluster`, `--from` or `--join` replaces its data. */

import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../../etcd/distributions/registry.js';
import { onExamined } from '../../../../messages/typed-command.js';
import { hasQuorum } from '../../../../triage/evidence/cluster/quorum.js';
import { changeLocal, findLocal } from '../../../../triage/evidence/host/own-member.js';
import { type Examination, isOfCertificate } from '../../../../triage/evidence/start/cause.js';
import { type Refusal, type Remedy, type RemedyContext, type RemedyStep, refuse } from '../../remedy.js';
import { replacesData } from '../../resume.js';
import { findMemberRemedy } from '../member.js';
import { findNewClusterRemedy } from '../new-cluster.js';
import { type Moves, moveUrls } from './find-moves.js';

/**
 * Plans the data replacement as if the host had moved already. The edits go after the stop of etcd, and before the
 * replacement.
 */
export async function replaceData(
  title: string,
  etcd: HostEtcd,
  own: Moves,
  edits: readonly RemedyStep[],
  context: RemedyContext,
): Promise<Remedy | Refusal | undefined> {
  if (hasQuorum(context.etcd) && context.etcd.members.length > 1 && context.choices.joinUrl === undefined) {
    return refuse('this host has a new address, and a quorum works', 'Here: move the member first');
  }
  const peerUrls = moveUrls(etcd.peerUrls, own);
  const moved = assumeMoved(context, { ...etcd, peerUrls });
  const remedy = (await findNewClusterRemedy(undefined, moved)) ?? (await findMemberRemedy(undefined, moved));
  if (remedy === undefined || 'reason' in remedy) {
    return remedy;
  }
  const steps = remedy.steps.flatMap((step) => {
    const { words } = step.command;
    // The command gets the new peer URLs as a flag, because its dry run reads the files before they are edited.
    return replacesData(step)
      ? [
          ...edits,
          {
            ...step,
            command: onExamined(...words, `--initial-advertise-peer-urls=${peerUrls.join()}`),
          },
        ]
      : [step];
  });
  return { ...remedy, title: `${title}. ${remedy.title}`, steps };
}

/** Returns the context as it will be after the move: with the new peer URLs, and without the causes that the move fixes. */
function assumeMoved(context: RemedyContext, etcd: HostEtcd): RemedyContext {
  const { start, checks } = findLocal(context.etcd) ?? {};
  const isReplaced = distributionOf(etcd.installation).canIssueCertificates;
  const omitAddressCauses = <T extends Examination>(examination: T | undefined): T | undefined =>
    examination && {
      ...examination,
      causes: examination.causes.filter(
        (cause) => cause.id !== 'address-missing' && !(isReplaced && isOfCertificate(cause)),
      ),
    };
  return {
    ...context,
    etcd: changeLocal(context.etcd, {
      etcd,
      start: omitAddressCauses(start),
      checks: checks && { ...checks, setup: omitAddressCauses(checks.setup) },
    }),
  };
}
