/** Puts moved manifests of the control plane back, and moves stray copies away. */

import { dirname } from 'node:path';
import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { supervisorOf } from '../../../etcd/distributions/registry.js';
import type { HostEffect } from '../../../etcd/distributions/steps/host-effect.js';
import { findOperation, moveFile } from '../../../etcd/distributions/steps/operations.js';
import { restartPods } from '../../../etcd/distributions/steps/pods.js';
import type { HostFiles } from '../../../host/host-files.js';
import { manifestDirectory } from '../../../host/manifests/directory.js';
import { hostCommand } from '../../../messages/typed-command.js';
import { listCopyMoves } from '../../../triage/advise.js';
import { findDownMember } from '../../../triage/evidence/host/down-member.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import type { StaticPodEvidence } from '../../../triage/evidence/kubernetes/evidence.js';
import { hasUsualName } from '../../../triage/evidence/kubernetes/host/manifest-files.js';
import { chooseMovedManifest } from '../../../triage/probe-host.js';
import { hasTrait } from '../../../triage/result/traits.js';
import type { FindRemedy, Refusal, Remedy, RemedyContext, RemedyStep } from '../remedy.js';

export const findManifestRemedy: FindRemedy = async (finding, context) => {
  if (finding?.code === 'manifest-missing') {
    const steps = await restoreManifests(context);
    return steps.length === 0 ? undefined : { title: 'Put the manifests of the control plane back', steps };
  }
  const isCopy = hasTrait(finding, 'about-manifest-copy');
  return isCopy ? planCopies(context, finding?.severity === 'critical') : undefined;
};

/** Returns the steps for all missing manifests that have a copy. etcd's manifest is left to `startEtcd`. */
export async function restoreManifests(context: RemedyContext): Promise<readonly RemedyStep[]> {
  const { kubernetes, host } = context;
  const steps: RemedyStep[] = [];
  for (const pod of kubernetes?.host?.staticPods ?? []) {
    const { program, path } = pod;
    const copy = program === 'etcd' ? undefined : await findMovedManifest(pod, context);
    if (copy !== undefined) {
      steps.push(...(steps.length === 0 ? await createDirectoryOf(path, host) : []), {
        text: `Put the manifest of ${program} back`,
        command: moveFile(copy, path, '-n'),
        changes: [copy, path],
        effects: [{ kind: 'installs-manifest', program, file: copy }],
        doneIf: { kind: 'file-exists', path },
      });
    }
  }
  return steps;
}

/** Creates the manifest's directory if it is missing, for example because it was renamed. */
export async function createDirectoryOf(manifest: string, host: HostFiles): Promise<readonly RemedyStep[]> {
  const directory = dirname(manifest);
  return (await host.exists(directory))
    ? []
    : [{ text: `Create ${safeText(directory)}`, command: hostCommand('mkdir', '-p', directory) }];
}

async function findMovedManifest(
  { program, state }: StaticPodEvidence,
  { host, etcd }: RemedyContext,
): Promise<string | undefined> {
  // A kubelet that reads another directory needs a correction of its configuration.
  if (state.kind !== 'missing' || state.copies.some((path) => dirname(path) === manifestDirectory)) {
    return undefined;
  }
  if (state.best !== undefined && state.best.proof.kind !== 'unread') {
    return state.best.path;
  }
  const task = { host, etcd: findHostEtcd(etcd), signal: new AbortController().signal };
  return (await chooseMovedManifest(task, program))?.manifest.path;
}

/** A different value of these flags starts etcd on other data, or as another cluster. */
const dataFlag = /^(?:data-dir|wal-dir|force-new-cluster|config-file)$/u;

function planCopies({ kubernetes, etcd }: RemedyContext, isOutage: boolean): Remedy | Refusal | undefined {
  const pods = (kubernetes?.host?.staticPods ?? []).filter((pod) => listCopyMoves(pod).length > 0);
  const moves = pods.flatMap(listCopyMoves);
  const changing = pods.flatMap(({ program, path, ignored = [] }) => {
    const usual = ignored.find((each) => hasUsualName(each.path, program) && !each.isEqual);
    return usual === undefined ? [] : [{ program, path, usual }];
  });
  const isApiReady = kubernetes?.hostApiServer?.readiness.kind === 'ready';
  const down = findDownMember(etcd);
  const doubtful = changing.find(({ program, usual }) =>
    program === 'etcd'
      ? down === undefined || usual.flags.some((flag) => dataFlag.test(flag))
      : !isOutage || (program === 'kube-apiserver' && isApiReady),
  );
  if (doubtful !== undefined) {
    const { program, path, usual } = doubtful;
    return {
      reason: safeText(
        `${program} runs from ${path}, which differs from ${usual.path}, and only you know which file is right`,
      ),
      options: [
        {
          text: 'Here: compare the files, and correct the file with the usual name',
          commands: [hostCommand('diff', usual.path, path)],
        },
        { text: 'Here: then move the copies away', commands: moves },
      ],
    };
  }
  const steps = pods.flatMap(moveCopies);
  const names = formatList(pods.map(({ program }) => program));
  const canWake = down?.data === 'intact' && !down.isRunning && down.etcd.forceNewClusterIn === undefined;
  // The kubelet removes the pod of a file that disappears, and needs up to 20 s to read the other file again.
  const restart = canWake ? supervisorOf(down.etcd).wake({ kind: 'etcd-runs' }) : restartPods([]);
  return steps.length === 0 || (down !== undefined && down.data !== 'intact')
    ? undefined
    : {
        title: `Remove the stray copies of the manifest of ${names}`,
        steps: [...steps, ...restart],
        cautions: [`the kubelet may restart ${names} on this host`],
      };
}

function moveCopies(pod: StaticPodEvidence): readonly RemedyStep[] {
  const { program, path, ignored = [] } = pod;
  const file =
    [path, ...ignored.map((each) => each.path)].find((each) => hasUsualName(each, program)) ?? path;
  const effects: readonly HostEffect[] = [
    { kind: 'removes-manifest', program, file },
    ...(program === 'etcd' ? [{ kind: 'restarts-member' } as const] : []),
    ...(program === 'kube-apiserver' ? [{ kind: 'restarts-api-server' } as const] : []),
  ];
  return listCopyMoves(pod).map((command) => {
    const { from = '', to = '' } = findOperation(command, 'move') ?? {};
    return {
      text: `Move ${safeText(from)} out of the kubelet’s directory`,
      command,
      changes: [from, to],
      effects,
      doneIf: { kind: 'file-missing', path: from },
    };
  });
}
