import { basename } from 'node:path';
import { shellWord } from '../../../../../node-core/shared/shell-word.js';
import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import type { HostEtcd } from '../../../../etcd/distributions/installation.js';
import { listStopCommands, markControl } from '../../../../etcd/distributions/printed-steps.js';
import { controlUnits } from '../../../../etcd/distributions/steps/operations.js';
import { manifestDirectory } from '../../../../host/manifests/directory.js';
import { message, safeMessage, setting } from '../../../../messages/message.js';
import { hostCommand, shellCommand } from '../../../../messages/typed-command.js';
import type {
  DeniedData,
  FileDetails,
  ManifestCopies,
  SandboxFault,
} from '../../../evidence/configuration/details.js';
import type { Advice } from '../../../result/finding.js';
import { buildStep, joinAdvice } from '../../advice.js';
import { type CauseAdvice, type CorrectionTable, correctBy } from '../../start/cause-advice.js';
import { moveCopyAside } from '../../steps/manifest-copy.js';

export const fileCorrections: CorrectionTable<FileDetails> = {
  'unread-manifest': (details) => `set ${safeText(details.setting)} to ${manifestDirectory}`,
  'missing-manifest': [
    'check that the data directory still has its data, because etcd could otherwise bootstrap an empty cluster',
    message`put the manifest back from a backup, or generate it with this cluster’s configuration: ${hostCommand('kubeadm', 'init', 'phase', 'etcd', 'local', '--config', 'FILE')}`,
  ],
  'invalid-manifest':
    'correct the file, and keep no copy of it in that directory; the kubelet ignores the manifest until it is valid',
  'manifest-copies': moveCopies,
  'missing-setup-file': 'put the file back, or correct the path',
  'invalid-config-file': 'correct the file',
  'file-outside-volumes': 'add a hostPath volume and a volumeMount for it',
  'read-only-mount': ({ point }) => [
    'the kernel remounts a file system read-only after disk errors: read dmesg, and check the file system if it shows any',
    `make it writable with "mount -o remount,rw ${safeText(shellWord(point))}"`,
  ],
  'read-only-volume': 'remove readOnly from that volumeMount',
  'data-in-container': ({ flag }) =>
    message`set ${setting(flag)} back to the path that the pod mounts. The writes since etcd's last start are then lost: to keep a copy, save a snapshot first`,
  'data-outside-volumes': ({ flag, path }) =>
    safeMessage`to continue with the data in ${path}, set both mountPath and hostPath of the data volume to it. That leaves the later writes in the former directory behind. To keep them, set ${setting(flag)} back to the path that the pod mounts`,
  'denied-data': correctOwner,
  'denied-parent': ({ user }) =>
    safeMessage`let ${user} enter that directory, for example with ${hostCommand('chmod', 'o+x')}, if that is safe for the other files in it`,
  'denied-creation': ({ user, path }, etcd) => {
    const next = `if the member should have data, find it first. If it is new, create the directory for ${safeText(user)}`;
    // A restart policy starts etcd on the empty directory at once, so the command stays in the sentence with its condition.
    return etcd?.container === undefined
      ? next
      : message`${next}: ${hostCommand('install', '-d', '-m', '700', '-o', user, path)}`;
  },
  sandbox: (fault, etcd) => joinAdvice(etcd && suggestDirectories(fault, etcd), suggestDropIn(fault)),
};

function moveCopies({ own, copies, hasSameData }: ManifestCopies, etcd: HostEtcd | undefined): CauseAdvice {
  const moves = copies.map(moveCopyAside);
  // The kubelet would run a copy in place of a parked manifest, so the moves are a part of the stop.
  const copyMoves = moves.map((move) => (etcd === undefined ? move : markControl(move, 'stop', etcd)));
  return {
    next: 'move all but the correct manifest out of that directory',
    copyMoves,
    // If a copy names other directories, etcd would start on other data without that copy.
    ...(basename(own) === 'etcd.yaml' && hasSameData && { commands: copyMoves }),
  };
}

function correctOwner({ user, trees, separatePaths, ...data }: DeniedData): CauseAdvice {
  const fix = (subject: string, program: string, argument: string) =>
    [
      ...(trees.length === 0 ? [] : [hostCommand(program, '-R', argument, ...trees)]),
      ...(separatePaths.length === 0 ? [] : [hostCommand(program, argument, ...separatePaths)]),
    ].map((command) => ({ text: `Correct the ${subject} of the data`, command }));
  const isCertain = separatePaths.every((path) => data.hasWal && path.includes('etcd'));
  const steps = [
    ...(data.hasWrongOwner ? fix('owner', 'chown', user) : []),
    ...(data.hasWrongMode ? fix('mode', 'chmod', 'u+rwX') : []),
  ];
  return {
    next: `make the user ${safeText(user)} the owner of the data`,
    ...(isCertain && correctBy(steps)),
  };
}

/** etcd is stopped first, because systemd would start it on the empty directory at once. */
function suggestDirectories({ absent }: SandboxFault, etcd: HostEtcd): Advice | undefined {
  const paths = absent.map(safeText);
  return paths.length === 0
    ? undefined
    : buildStep(
        `if the data is elsewhere, correct the path or move the data back. Otherwise stop etcd, and create ${safeText(formatList(paths))}`,
        ...listStopCommands(etcd),
        hostCommand('install', '-d', '-m', '700', '-o', etcd.user ?? 'root', ...paths),
      );
}

function suggestDropIn({ unit, lastDropIn = '', sufficientSettings }: SandboxFault): Advice | undefined {
  const reload = controlUnits('daemon-reload', []);
  if (sufficientSettings === undefined) {
    return { next: message`correct that setting, and run "${reload}"` };
  }
  const directory = `/etc/systemd/system/${unit}.d`;
  // The drop-in must apply last, and must not replace another.
  const last = basename(lastDropIn);
  const file = last < 'paths.conf' ? 'paths.conf' : last.replace(/\.conf$/u, '_paths.conf');
  const quote = (word: string) => shellWord(safeText(word));
  const lines = ['[Service]', ...sufficientSettings];
  return sufficientSettings.length === 0
    ? undefined
    : buildStep(
        'correct the unit with a drop-in',
        hostCommand('mkdir', '-p', directory),
        shellCommand('printf', "'%s\\n'", ...lines.map(quote), '|', 'tee', quote(`${directory}/${file}`)),
        reload,
      );
}
