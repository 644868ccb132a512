/** The procedures of Talos. Its nodes have no shell: all is typed where talosctl is. */

import { posix } from 'node:path';
import { safeText } from '../../../base/text/safe-text.js';
import { message, type Text } from '../../../messages/message.js';
import { comment, type Script } from '../../../messages/script.js';
import { withoutCluster } from '../../../messages/typed-command.js';
import type { MemberAddress } from '../etcd-settings.js';
import {
  beginWith,
  chain,
  type LostQuorum,
  mentionUntested,
  type NewHost,
  newDirectory,
  type Procedure,
  type ProcedureStep,
  peerAddressOf,
  toWord,
} from './script.js';
import { explainSource, nameRestore } from './source.js';

const place = 'Where talosctl is, outside of the cluster';
const directory = 'etcd-$(date +%F)';
/** The file has this name from its check until its restore. No node is wiped without it. */
const snapshot = `${directory}/db.snapshot`;

const talosctl = (...members: readonly MemberAddress[]): string =>
  `talosctl -n ${toWord(members.map(peerAddressOf).join())}`;

/**
 * From Talos 1.14 on, etcd can have a partition of its own, which outlives a wipe of EPHEMERAL. Older versions refuse
 * the label ETCD, and all versions refuse a placeholder that is not filled in.
 */
const labelsHelp = [
  comment('LABELS is EPHEMERAL,ETCD for a node whose ETCD volume has the type partition or disk.'),
  comment('It is EPHEMERAL if the type is directory, or if this version of Talos has no such volume.'),
];

const showVolume = (...members: readonly MemberAddress[]): string =>
  `${talosctl(...members)} get volumestatus ETCD`;

const untested = mentionUntested('Talos', 'https://www.talos.dev/v1.10/advanced/disaster-recovery/');

const copyData = (member: MemberAddress): string =>
  `${talosctl(member)} cp /var/lib/etcd ${newDirectory(`etcd-${peerAddressOf(member)}`)}`;

/** `talosctl cp` puts a file into the target directory, but only the contents of a directory. */
function fetchSource(
  { survivor, hasQuorum, salvage }: LostQuorum,
  source: string,
): readonly (Text | readonly Text[])[] {
  const copy = `${directory}/source`;
  const base = salvage?.base;
  const baseFlag = base === undefined ? '' : ` --backups ${directory}/base/${toWord(posix.basename(base))}`;
  const save = message`${withoutCluster('snapshot', 'save')} ${directory}/db${baseFlag} --file`;
  return [
    ...(base === undefined ? [] : [`${talosctl(survivor)} cp ${toWord(base)} ${directory}/base`]),
    // A copy of files that change may be inconsistent.
    ...(hasQuorum ? [`${talosctl(survivor)} etcd snapshot ${directory}/before-restore.db`] : []),
    ...(source.startsWith('/')
      ? [
          `${talosctl(survivor)} cp ${toWord(source)} ${copy}`,
          [
            message`${save} \\`,
            `  "$(ls -d ${copy}/${toWord(posix.basename(source))} 2>/dev/null || echo ${copy})"`,
          ],
        ]
      : // No node is wiped unless the node for the bootstrap responds.
        [`${talosctl(survivor)} version`, message`${save} ${toWord(source)}`]),
  ];
}

function fetchSnapshot(lost: LostQuorum): ProcedureStep {
  const { survivor, source } = lost;
  const what = source === undefined ? `the database off ${safeText(survivor.name)}` : 'the data to restore';
  return {
    text: `${place}: copy ${what}, and check the copy`,
    lines: [
      comment('A file that was saved on a node is wiped with it. The check needs etcdscope on this machine.'),
      ...(source === undefined ? [] : explainSource(lost)),
      ...chain(
        `mkdir -m 700 ${directory}`,
        ...(source === undefined
          ? [
              `${talosctl(survivor)} cp /var/lib/etcd/member/snap/db ${directory}`,
              message`${withoutCluster('snapshot', 'status')} ${directory}/db`,
            ]
          : fetchSource(lost, source)),
        `mv ${directory}/db ${snapshot}`,
      ),
    ],
  };
}

export function describeTalosRecovery(lost: LostQuorum): Procedure {
  const { survivor, others, source } = lost;
  const all = [...others, survivor];
  return {
    title:
      source === undefined
        ? `Copy the database off ${safeText(survivor.name)}, wipe every control plane node, and bootstrap from the copy`
        : nameRestore(lost),
    manual: 'Talos, "Disaster Recovery"',
    steps: beginWith(untested, [
      fetchSnapshot(lost),
      {
        text: `${place}: make sure that no node has the type init`,
        lines: [
          comment('Change such a node to controlplane with "talosctl edit mc --mode=staged", and reboot it.'),
          `${talosctl(...all)} get machinetype`,
        ],
      },
      {
        text: `${place}: find out which volumes of each node must be wiped`,
        lines: [...labelsHelp, showVolume(...all)],
      },
      {
        text: `${place}: copy and then wipe etcd on every control plane node, ${safeText(survivor.name)} too`,
        lines: [
          comment('Create a node whose hardware failed again, from the backup of its machine configuration.'),
          comment('Leave out the copy only for a node whose data is missing or unreadable.'),
          ...all.flatMap((member) =>
            chain(`test -s ${snapshot}`, copyData(member), [
              `${talosctl(member)} reset --graceful=false --reboot \\`,
              '  --system-labels-to-wipe=LABELS',
            ]),
          ),
        ],
      },
      {
        text: `${place}: repeat this until etcd is in the state Preparing on every node`,
        lines: [
          comment('If addresses have changed, point the control plane endpoint to the new ones.'),
          `${talosctl(...all)} service etcd`,
        ],
      },
      {
        text: `${place}: bootstrap from the copy. The other nodes join by themselves`,
        lines: chain(
          [`${talosctl(survivor)} bootstrap --recover-skip-hash-check \\`, `  --recover-from=${snapshot}`],
          `mv ${snapshot} ${directory}/db.restored`,
        ),
      },
    ]),
  };
}

/** Only a node without a configuration accepts `--insecure`, so the command cannot harm a member. */
export const describeTalosJoin = ({ member }: NewHost): Script => [
  untested,
  comment(`${place}: give the host of ${safeText(member.name)} the configuration of a control plane node:`),
  `${talosctl(member)} apply-config --insecure --file controlplane.yaml`,
  comment(
    'If it still has its configuration, wipe its old data in place of that. It joins after the reboot:',
  ),
  ...labelsHelp,
  comment(showVolume(member)),
  comment(copyData(member)),
  comment(`${talosctl(member)} reset --graceful=false --reboot --system-labels-to-wipe=LABELS`),
];
