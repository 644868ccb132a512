/** Puts a changed manifest back as it last worked, and restarts programs that have not loaded their new files. */

import { realpath } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { textOfFile } from '../../../../node-core/shared/text-file.js';
import { formatList } from '../../../base/text/format-list.js';
import { formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { HostEffect } from '../../../etcd/distributions/steps/host-effect.js';
import {
  controlPlane,
  endEtcdCommand,
  endProgram,
  restartPods,
} from '../../../etcd/distributions/steps/pods.js';
import { readText } from '../../../host/host-files.js';
import { isThisMachine } from '../../../host/programs.js';
import { findLineEdits } from '../../../keyspace/history/line-edits.js';
import { hostCommand, onThisHost, shellCommand } from '../../../messages/typed-command.js';
import { formatHunks, listDiffLines, listSedArguments } from '../../../triage/evidence/changes/diff-lines.js';
import { judgeRevert, type ManifestChange } from '../../../triage/evidence/changes/evidence.js';
import { hasQuorum } from '../../../triage/evidence/cluster/quorum.js';
import { findVoters } from '../../../triage/evidence/cluster/responding-members.js';
import { formatFacts } from '../../../triage/evidence/facts.js';
import { findHostEtcd } from '../../../triage/evidence/host/own-member.js';
import type { FindingChange } from '../../../triage/result/finding.js';
import { hasChoice } from '../choices.js';
import type { Condition, FindRemedy, Refusal, Remedy, RemedyContext, RemedyStep } from '../remedy.js';
import { createDirectoryOf } from './manifests.js';

export const findChangeRemedy: FindRemedy = (finding, context) => {
  const { choices } = context;
  if (choices.change !== undefined) {
    return planChoice(context);
  }
  const basis = hasChoice(choices) ? undefined : finding?.change?.basis;
  if (basis === 'not-loaded') {
    return planRestart(context);
  }
  // The change points etcd at another data directory. The operator must choose, because the remedies for a member
  // without data would ignore the earlier directory.
  const dataSwitch = listManifests(context, ['correlation']).find(
    (each) =>
      each.state === 'starting' && each.data?.present !== undefined && judgeRevert(each) !== 'upgraded',
  );
  if (dataSwitch !== undefined && !hasChoice(choices)) {
    return offerChoices(dataSwitch);
  }
  const doubted = listManifests(context, ['correlation']).find(
    (each) =>
      safeText(each.path) === finding?.change?.path &&
      each.state === 'failed' &&
      judgeRevert(each) === 'doubted',
  );
  if (doubted !== undefined && basis === 'correlation') {
    // This refusal has no options, so the finding keeps its own advice, which may correct just the wrong line.
    return {
      reason: `only repair --revert undoes the edit: ${listReasons(doubted).join('; ')}`,
      options: [],
    };
  }
  const causes = listManifests(context, ['cause']);
  const first = causes.find(({ path }) => safeText(path) === finding?.change?.path);
  if (first === undefined || basis !== 'cause') {
    return undefined;
  }
  const isSafe = ({ risks, state }: ManifestChange): boolean =>
    risks.length === 0 && state !== 'became-ready';
  return isSafe(first) ? planRevert(causes.filter(isSafe), context) : offerChoices(first);
};

/** Lists the changed manifests that the findings name, in the order of the findings. */
const listManifests = (
  { findings, changes = [] }: RemedyContext,
  bases: readonly FindingChange['basis'][],
): readonly ManifestChange[] =>
  findings
    .flatMap(({ change }) => (change !== undefined && bases.includes(change.basis) ? change : []))
    .flatMap(({ path }) =>
      changes.filter((each) => each.kind === 'manifest').filter((each) => safeText(each.path) === path),
    );

const nameFile = ({ path }: ManifestChange): string => safeText(basename(path));

const listReasons = ({ risks, doubt }: ManifestChange): readonly string[] =>
  doubt === undefined ? risks : [...risks, formatFacts(doubt)];

function offerChoices(change: ManifestChange): Refusal {
  const { finished } = change;
  const choose = (text: string, flag: string) => ({
    text,
    commands: [onThisHost('repair', flag)],
  });
  const revert = choose(`Here: put ${nameFile(change)} back all the same`, '--revert');
  if (finished === undefined) {
    return {
      reason: `undoing the edit needs your choice: ${listReasons(change).join('; ')}`,
      options: [revert],
    };
  }
  const directory = safeText(finished.dataDirectory);
  return {
    reason: `only you know whether etcd should use ${directory} or its earlier data`,
    options: [
      choose(
        `Here: finish the edit, and mount ${directory}. The later writes in the earlier data are left behind`,
        '--finish-change',
      ),
      { ...revert, text: 'Here: or go back to the earlier data' },
    ],
  };
}

async function planChoice(context: RemedyContext): Promise<Remedy | Refusal> {
  // If another file is the likelier cause, the findings name that file and no manifest. The flag then applies to the
  // manifest that is in doubt.
  const outranked = context.changes
    ?.filter((each) => each.kind === 'manifest')
    .find(({ doubt }) => doubt !== undefined);
  const [change = outranked] = listManifests(context, ['cause', 'correlation']);
  if (change === undefined) {
    return {
      reason: 'no manifest of a part that fails is known to differ from its last working version',
      options: [],
    };
  }
  if (context.choices.change === 'revert') {
    return planRevert([change], context);
  }
  const { finished } = change;
  if (finished === undefined) {
    return {
      reason: `the edit of ${nameFile(change)} is no unfinished restore of a single member`,
      options: [],
    };
  }
  const directory = safeText(finished.dataDirectory);
  const write = await writeManifest(change, { ...finished, action: `Mount ${directory} in` }, context);
  return {
    title: `Start etcd on ${directory}`,
    edits: [
      {
        path: await resolveLink(change, context),
        lines: listDiffLines(finished.text, change.text),
        hunks: formatHunks(change.text, finished.text),
      },
    ],
    steps: [write, ...listRestarts([change], context)],
    cautions: [
      `the cluster goes back to the data in ${directory}; the earlier data directory is left as it is`,
    ],
  };
}

/** `cp` writes to the target of a symbolic link, so that is the file to keep. */
const resolveLink = async ({ path }: ManifestChange, { host }: RemedyContext): Promise<string> =>
  (await isThisMachine(host)) ? realpath(path).catch(() => path) : path;

function nameRevert({ isRebuilt, lines }: ManifestChange): string {
  if (isRebuilt) {
    return 'Rebuild';
  }
  return lines.every(({ sign }) => sign === '+')
    ? `Remove ${formatCount(lines.length, 'line')} from`
    : 'Put the changed lines back in';
}

async function planRevert(changes: readonly ManifestChange[], context: RemedyContext): Promise<Remedy> {
  const names = formatList(changes.map(nameFile));
  const isRebuilt = changes.every((change) => change.isRebuilt);
  const writes = changes.map((change) =>
    writeManifest(
      change,
      {
        text: change.restored,
        action: nameRevert(change),
        dataDirectory: change.data?.earlier,
      },
      context,
    ),
  );
  return {
    title: isRebuilt
      ? `Rebuild ${names} from the last mirror pod that was ready`
      : changes.some(({ doubt }) => doubt !== undefined)
        ? `Put ${names} back as its mirror pod records it`
        : `Put ${names} back as ${changes.length === 1 ? 'it' : 'they'} last worked`,
    edits: await Promise.all(
      changes.map(async (change) => ({
        path: await resolveLink(change, context),
        lines: change.lines,
        hunks: formatHunks(change.text, change.restored),
      })),
    ),
    steps: [
      ...(await createDirectoryOf(changes[0]?.path ?? '/', context.host)),
      ...(await Promise.all(writes)),
      ...listRestarts(changes, context),
    ],
    cautions: changes.flatMap((change) => [
      ...listReasons(change),
      ...(change.hasForcedCluster
        ? [
            '--force-new-cluster of the earlier version is left out, because it removes all other members at each start',
          ]
        : []),
      ...(change.changedAtMs === undefined
        ? ['if somebody has stopped the control plane on purpose, ask first']
        : []),
      ...(change.isRebuilt
        ? [`${nameFile(change)} is rebuilt from its mirror pod, so its comments are lost`]
        : []),
    ]),
  };
}

/** @param dataDirectory for etcd, the directory that the text names */
async function writeManifest(
  change: ManifestChange,
  {
    text,
    action,
    dataDirectory,
  }: { readonly text: string; readonly action: string; readonly dataDirectory: string | undefined },
  context: RemedyContext,
): Promise<RemedyStep> {
  const { directory, etcd, kubernetes, host } = context;
  const { path, part, data } = change;
  const staged = join(directory, basename(path));
  const stored = await readText(host, path);
  // A file in UTF-16 becomes UTF-8. The end of an invalid file may have been cut off.
  const original = textOfFile(Buffer.from(stored)) === change.text ? stored : '';
  const content = keepLineEnds(change.isRebuilt ? `${original}\n` : original, text);
  const edits = listSedArguments(change.text, text)?.map((script) =>
    /^[^\n]*\r\n/u.test(original) && script.includes('\\') ? `${script}\\r` : script,
  );
  const sameAs = edits
    ? hostCommand('sh', '-c', 'sed "$@" >"$0"', staged, ...edits, path)
    : shellCommand(`# write the whole manifest to ${safeText(staged)}`);
  // The restart of a single member interrupts nothing if Kubernetes is already down, or uses the wrong data.
  const isServing = kubernetes?.hostApiServer?.readiness.kind === 'ready' && data?.present === undefined;
  const declined = data?.present === undefined ? [] : [data.earlier, data.present];
  const effects: readonly HostEffect[] = [
    ...(part === 'etcd' && (findVoters(etcd).length > 1 || isServing)
      ? [{ kind: 'restarts-member' } as const]
      : []),
    ...(dataDirectory
      ? [{ kind: 'starts-on-data', manifest: path, directory: dataDirectory, declined } as const]
      : []),
    ...(part === 'kube-apiserver' ? [{ kind: 'restarts-api-server' } as const] : []),
  ];
  return {
    text: `${action} ${safeText(path)}`,
    // cp keeps the mode and a symbolic link, and leaves no temporary file among the manifests.
    command: hostCommand('cp', staged, path),
    writes: { path: staged, text: content, sameAs },
    changes: [await resolveLink(change, context)],
    effects,
  };
}

/**
 * Gives a text the byte-order mark and the line ends of the file that it replaces. A new line ends as the first line does.
 * @param file the file's content as it is stored
 * @param text has `\n` as its line ends, and no byte-order mark
 */
function keepLineEnds(file: string, text: string): string {
  const mark = file.startsWith('\uFEFF') ? '\uFEFF' : '';
  const before = file.slice(mark.length).split(/\r\n?|\n/u);
  const ends: string[] = file.match(/\r\n?|\n/gu) ?? [];
  const [usual = '\n'] = ends;
  const after = (before.at(-1) === '' ? text : text.replace(/\n$/u, '')).split('\n');
  for (const { beforeFrom, beforeTo, afterFrom, afterTo } of findLineEdits(before, after).toReversed()) {
    ends.splice(beforeFrom, beforeTo - beforeFrom, ...after.slice(afterFrom, afterTo).map(() => usual));
  }
  return (
    mark + after.map((line, at) => (at === after.length - 1 ? line : line + (ends[at] ?? usual))).join('')
  );
}

/**
 * A controller needs no restart, because the kubelet replaces its pod at once. etcd and the API server do: the kubelet
 * is slow while the API server hangs, and the old etcd process keeps its data locked.
 */
function listRestarts(
  changes: readonly ManifestChange[],
  { etcd: evidence }: RemedyContext,
): readonly RemedyStep[] {
  const ofEtcd = changes.find(({ part }) => part === 'etcd');
  if (ofEtcd === undefined) {
    const hasApiServer = changes.some(({ part }) => part === 'kube-apiserver');
    return hasApiServer
      ? waitAtEnd(restartPods(['kube-apiserver']), { kind: 'api-server-ready' }).map(markForSpeed)
      : [];
  }
  const etcd = findHostEtcd(evidence);
  const until: Condition = {
    kind: hasQuorum(evidence) || findVoters(evidence).length <= 1 ? 'member-serves' : 'etcd-runs',
  };
  // After a switch of the data directory, the whole control plane restarts, because its caches hold the objects of the
  // other data.
  const isSwitch = ofEtcd.data?.present !== undefined;
  const programs = isSwitch ? controlPlane : ['kube-apiserver'];
  const end = etcd?.settings?.has('data-dir')
    ? [{ ...endProgram('etcd'), command: endEtcdCommand(etcd) }]
    : [];
  const steps = [...end, ...waitAtEnd(restartPods(programs), until)];
  return isSwitch ? steps : steps.map(markForSpeed);
}

const markForSpeed = (step: RemedyStep): RemedyStep => ({ ...step, isOnlyForSpeed: true });

const waitAtEnd = (steps: readonly RemedyStep[], until: Condition): readonly RemedyStep[] =>
  steps.map((step, index) => (index === steps.length - 1 ? { ...step, until } : step));

function planRestart({ findings }: RemedyContext): Remedy {
  const programs = findings.flatMap(({ change }) => (change?.basis === 'not-loaded' ? change.program : []));
  return {
    title: `Restart ${formatList(programs)} with the new files`,
    steps: restartPods(programs.filter((program) => program !== 'kubelet')),
  };
}
