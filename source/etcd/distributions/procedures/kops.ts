/** The procedure of kops. Its etcd-manager restores only from its store, so other data becomes a backup there first. */

import { safeText } from '../../../base/text/safe-text.js';
import { findParkingPath, manifestDirectory } from '../../../host/manifests/directory.js';
import { joinTexts, type Text } from '../../../messages/message.js';
import { listRecoverySave } from '../../../messages/recovery-snapshot.js';
import { comment, type Script } from '../../../messages/script.js';
import { commandUnless, hostCommand, onOtherHost, withoutCluster } from '../../../messages/typed-command.js';
import type { ManagerSettings } from '../installation.js';
import {
  findManagerStore,
  formatStoreCopy,
  locateInStore,
  locateManagerLog,
  type ManagerStore,
} from '../manager-store.js';
import { endProgramCommand } from '../steps/pods.js';
import { endManager, kopsManual, kopsUntested } from './kops-join.js';
import { chain, type LostQuorum, onSurvivor, type Procedure, type ProcedureStep, toWord } from './script.js';
import { listBaseFlags } from './source.js';

const [dataFile, metaFile] = ['etcd.backup.gz', '_etcd_backup.meta'];
const atStore = 'Where etcd-manager-ctl can reach the state store';

const formatControl = ({ url }: ManagerStore, ...words: readonly string[]): string =>
  ['etcd-manager-ctl', `--backup-store=${url}`, ...words].map(toWord).join(' ');

const apiManifest = `${manifestDirectory}/kube-apiserver.manifest`;
const parkedApiManifest = findParkingPath(apiManifest);
/** From 1.34 on, kops installs no crictl by default. */
const endApiServer = endProgramCommand('kube-apiserver');

export const kopsApiServer = {
  stop: [hostCommand('mv', apiManifest, parkedApiManifest), endApiServer],
  start: commandUnless(['test', '-e', apiManifest], ['mv', parkedApiManifest, apiManifest]),
};

/**
 * Builds a command for any control plane host, where etcdscope finds only the main cluster by itself.
 * @param expanded arguments that the shell expands
 */
const addCluster = (
  { cluster }: ManagerSettings,
  words: readonly string[],
  ...expanded: readonly string[]
): Text =>
  joinTexts(
    cluster === undefined
      ? [onOtherHost(...words), ...expanded]
      : [withoutCluster(...words), ...expanded, cluster.flags],
    ' ',
  );

export function describeKopsRecovery(settings: ManagerSettings, lost: LostQuorum): Procedure {
  const { source, hasQuorum, nowMs = Date.now() } = lost;
  const { cluster } = settings;
  const includesEvents = !hasQuorum && cluster === undefined;
  const [store, events] = [
    findManagerStore(settings, cluster?.name ?? 'main'),
    findManagerStore(settings, 'events'),
  ];
  const directory = source?.split('/').at(-2) ?? '';
  const isStored = source === locateInStore(store, `${directory}/${dataFile}`);
  const name = isStored ? directory : `${new Date(nowMs).toISOString().slice(0, 19)}Z-000099`;
  const keep = {
    text: 'Here: save the present data, because the restore replaces it',
    lines: [addCluster(settings, listRecoverySave(), '/root/etcd-before-restore-$(date +%s).db')],
  };
  const ofEvents = {
    text: `${atStore}: request the restore of the cluster for events. EVENTS-BACKUP is the last name of the list`,
    lines: [formatControl(events, 'list-backups'), ...requestRestore(events, 'EVENTS-BACKUP')],
  };
  return {
    title: `Have etcd-manager restore ${safeText(source ?? `the data of ${lost.survivor.name}`)}`,
    manual: `kOps, "etcd backup, restore and encryption": ${kopsManual}`,
    steps: [
      hasQuorum ? keep : describeMajority(store, settings),
      ...(isStored ? [] : [describeUpload(store, name, lost, settings)]),
      { text: `${atStore}: request the restore`, lines: requestRestore(store, name) },
      ...(includesEvents ? [ofEvents] : []),
      {
        text: 'On every control plane host: restart etcd-manager. It moves the present data to data-trashcan, and restores',
        lines: [endManager(cluster?.name), ...(includesEvents ? [endManager('events')] : [])],
      },
      describeWait(includesEvents ? [store, events] : [store], locateManagerLog(cluster?.name)),
      {
        text: 'On every control plane host, after the restore: restart the API server, which serves its old cache until then. If you have stopped it, move its manifest back',
        lines: [
          endApiServer,
          kopsApiServer.start,
          comment(
            'Controllers and kubelets have caches, too. To replace all nodes: kops rolling-update cluster --force',
          ),
        ],
      },
      ...(cluster === undefined ? [leaseRemoval] : []),
    ],
  };
}

const leaseRemoval: ProcedureStep = {
  text: 'On a control plane host: delete the leases of API servers that no longer exist',
  lines: [
    onOtherHost('get', '/registry/masterleases/', '--prefix', '--keys-only'),
    onOtherHost('del', '/registry/masterleases/OLD-ADDRESS', '--bypass-kubernetes'),
  ],
};

const describeMajority = (store: ManagerStore, settings: ManagerSettings): ProcedureStep => ({
  text: 'On the control plane hosts: start a majority of them (four of five), with new volumes where the old volumes are lost. etcd-manager restores nothing before that. If a quorum works then, stop here',
  lines: [
    kopsUntested,
    comment(
      'Before you start a host, withdraw any restore that this lists (see below). It would roll the cluster back.',
    ),
    formatControl(store, 'list-commands'),
    comment('Once the hosts run:'),
    addCluster(settings, ['triage']),
  ],
});

/** The meta file comes last, because it makes etcd-manager list the backup. */
function describeUpload(
  store: ManagerStore,
  name: string,
  lost: LostQuorum,
  settings: ManagerSettings,
): ProcedureStep {
  const { source, isSurvivorHere, dataDirectory } = lost;
  const file = `/root/etcd-${name}.db`;
  // A member that has restarted without a quorum serves no snapshot, and `--file` refuses a directory that is in use.
  // Without a quorum the data does not change, so a copy is consistent.
  const live = source === undefined && isSurvivorHere ? dataDirectory : undefined;
  const copy = `/root/etcd-${name}`;
  const from = live === undefined ? source : copy;
  const save = [
    ...(live === undefined ? [] : [`cp -aT ${toWord(live)} ${copy}`]),
    from === undefined
      ? addCluster(settings, listRecoverySave(file))
      : withoutCluster('snapshot', 'save', file, '--file', from, ...listBaseFlags(lost)),
    `gzip -f ${file}`,
  ];
  const last = `${toWord(locateInStore(store, ''))}"$(${formatControl(store, 'list-backups')} | tail -n 1)"/${metaFile}`;
  const upload = formatStoreCopy(store, `${name}/${dataFile}`);
  const copyMeta = formatStoreCopy(store, `${name}/${metaFile}`, last);
  return {
    text: `${source === undefined ? onSurvivor(lost) : 'Here'}, with etcd-manager-ctl installed: put the data into the store as a new backup. For a backup that is already there, skip this step and use its name below`,
    lines: [
      ...(store.url.startsWith('file:')
        ? []
        : [comment('This step was never run on a real kops cluster with a cloud store.')]),
      ...(from === undefined
        ? [
            comment(
              'If the member serves no snapshot, copy its directory in /mnt/*/data/, and add --file with that copy.',
            ),
          ]
        : []),
      ...(upload === undefined || copyMeta === undefined
        ? [
            ...chain(...save),
            comment(`Upload ${file}.gz as ${safeText(locateInStore(store, `${name}/${dataFile}`))}`),
            comment(`Then copy ${metaFile} of the last backup next to it.`),
          ]
        : chain(...save, `cat ${file}.gz | ${upload}`, copyMeta)),
      comment(
        `If the store has no other backup, write ${metaFile} as {"etcdVersion":"VERSION"}, with the version in control/etcd-cluster-spec.`,
      ),
    ],
  };
}

/**
 * `restore-backup` takes any name, and etcd-manager empties the cluster before it looks for the backup. A request that
 * is queued twice would run twice.
 */
const requestRestore = (store: ManagerStore, name: string): Script =>
  chain(
    `${formatControl(store, 'list-backups')} | grep -Fx -e ${toWord(name)}`,
    formatControl(store, 'delete-command', name),
    formatControl(store, 'restore-backup', name),
  );

/** etcd-manager reads its queue when it starts, and keeps it in memory. */
const describeWait = (stores: readonly ManagerStore[], log: string): ProcedureStep => ({
  text: `${atStore}: repeat this until no request is listed. ${log} of the leading etcd-manager shows the progress`,
  lines: [
    ...stores.map((store) => formatControl(store, 'list-commands')),
    comment(
      'A request stays queued until it has run, and then also rolls back a cluster that has recovered.',
    ),
    comment(
      'To withdraw it, type this with the name of its backup, and then restart every etcd-manager that runs:',
    ),
    ...stores.map((store) => comment(`  ${formatControl(store, 'delete-command', 'NAME')}`)),
  ],
});
