/** The steps that write new addresses into the files and the objects that name the old addresses. */

import { posix } from 'node:path';
import { shellWord } from '../../../../../node-core/shared/shell-word.js';
import { formatList } from '../../../../base/text/format-list.js';
import { formatCount } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { runsPrograms } from '../../../../etcd/distributions/steps/host-effect.js';
import { moveFile } from '../../../../etcd/distributions/steps/operations.js';
import { hostCommand, shellCommand } from '../../../../messages/typed-command.js';
import type { Remedy, RemedyStep } from '../../remedy.js';
import type { Moves } from './find-moves.js';

/**
 * Returns the arguments of sed. They skip comments, and match whole addresses: 10.0.0.1 does not match 10.0.0.11, and
 * fd00::1 does not match fd00::1:2.
 */
export const listReplacements = (moves: Moves): readonly string[] => [
  '-e',
  '/^[[:space:]]*[#;]/b',
  ...[...moves].flatMap(([old, address]) => [
    '-e',
    old.includes(':')
      ? String.raw`s/\(^\|[^0-9a-f:]\)${old}\($\|[^0-9a-f:]\)/\1${address}\2/gI`
      : String.raw`s/\b${old.replaceAll('.', '[.]')}\b/${address}/g`,
  ]),
];

export const editFiles = (paths: readonly string[], moves: Moves): readonly RemedyStep[] =>
  paths.length === 0
    ? []
    : [
        {
          text: `Write ${formatList([...moves.values()])} into ${paths.length === 1 ? safeText(paths.join()) : formatCount(paths.length, 'file')}`,
          command: hostCommand('sed', '-i', '--follow-symlinks', ...listReplacements(moves), ...paths),
          changes: paths,
        },
      ];

/**
 * Edits a copy outside the manifest directory, because the kubelet would run the temporary file that `sed -i` writes
 * there.
 */
export function editManifest(path: string, moves: Moves): readonly RemedyStep[] {
  const copy = `/etc/kubernetes/${posix.basename(path)}.new`;
  return [
    { text: `Copy ${safeText(path)}`, command: hostCommand('cp', '-p', path, copy), changes: [copy] },
    ...editFiles([copy], moves),
    {
      text: 'Replace the manifest with the copy',
      command: moveFile(copy, path),
      changes: [path],
      doneIf: { kind: 'file-missing', path: copy },
    },
  ];
}

const kubectl = ['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', '--request-timeout=30s'];

/** Updates the ConfigMaps that name the cluster's endpoint, for a master whose own address is that endpoint. */
export function editObjects(moves: Moves): readonly RemedyStep[] {
  const edit = (namespace: string, names: readonly string[]): RemedyStep => {
    const read = `${kubectl.join(' ')} -n ${namespace} get configmap ${names.join(' ')} --ignore-not-found -o yaml`;
    const script = `old=$(${read}) && { test -z "$old" || printf "%s\\n" "$old" | sed "$@" | ${kubectl.join(' ')} replace -f -; }`;
    return {
      text: `Write the new endpoint into ${formatList(names)} in ${namespace}`,
      command: hostCommand('sh', '-c', script, 'sh', ...listReplacements(moves)),
      effects: runsPrograms('kubectl', 'sed'),
    };
  };
  return [
    edit('kube-system', ['kubeadm-config', 'kube-proxy']),
    edit('kube-public', ['cluster-info']),
    {
      text: 'Restart kube-proxy, which reads the endpoint at its start',
      command: hostCommand(
        ...kubectl,
        '-n',
        'kube-system',
        'delete',
        'pod',
        '-l',
        'k8s-app=kube-proxy',
        '--wait=false',
      ),
    },
  ];
}

/**
 * A JSONPath template that prints one line for each object. kubectl prints the nested values as JSON without line
 * breaks.
 */
const objectLines = String.raw`{range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name} {.spec.template}{.data}{"\n"}{end}`;

/**
 * A network plugin that replaces kube-proxy cannot use the Service `kubernetes`, so it has the API server's own
 * address. `repair` only lists such objects: Helm or an operator would undo an edit, and etcd is usually down while the
 * plan is made.
 */
export const adviseWorkloads = (moves: Moves): NonNullable<Remedy['afterwards']>[number] => ({
  text: 'Here: list the workloads and ConfigMaps with the old address, and change it where they are installed from. Cilium and Calico may have it in KUBERNETES_SERVICE_HOST',
  commands: [
    shellCommand(
      ...[...kubectl, 'get', 'ds,deploy,sts,cm', '-A', '-o', shellWord(`jsonpath=${objectLines}`)],
      ...['|', 'grep', '-wF', ...[...moves.keys()].flatMap((old) => ['-e', shellWord(old)])],
      "| cut -d' ' -f1,2",
    ),
  ],
});
