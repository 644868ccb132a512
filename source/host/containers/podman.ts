import { stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { filterAsync } from '../../base/collections.js';
import { tryRead } from '../failed-reads.js';
import { fileBytesMax, type HostFiles, listNames, readText } from '../host-files.js';
import { findTomlPath } from '../runtime-files.js';
import { parseComposeLabels } from './compose.js';
import type { Container, NetworkAttachment, PublishedPort } from './container.js';
import {
  entriesAt,
  isMountingPlugin,
  itemsAt,
  listKeys,
  parseJson,
  parseOciSpec,
  readBolt,
  readJson,
  readValue,
  textAt,
  textsAt,
  valueAt,
} from './records.js';

/** Lists root's Podman containers that have ever started. CRI-O's pods share their store, and are left out. */
export async function* listPodmanContainers(host: HostFiles): AsyncIterable<Container> {
  const { root, state } = await readStorage(host);
  for (const store of await listNames(host, root, /-containers$/u)) {
    for (const id of await listNames(host, `${root}/${store}`, /^[\da-f]{64}$/u)) {
      const directory = `${store}/${id}/userdata`;
      const spec = await readSpec(host, `${root}/${directory}`);
      if (textAt(spec, 'annotations', 'io.container.manager') !== 'libpod') {
        continue;
      }
      const config = await readConfig(host, root, 'ctr', id);
      // In a pod of Podman, the infra container has the ports.
      const ownerId = textAt(config, 'netNsCtr') || id;
      const owner = ownerId === id ? config : await readConfig(host, root, 'ctr', ownerId);
      const status = await readConfig(host, root, 'ctr', id, 'state');
      const path = textAt(config, 'logPath') || `${root}/${directory}/ctr.log`;
      yield {
        ...parseOciSpec(spec),
        handle: {
          runtime: 'podman',
          name: textAt(config, 'name') || id,
          log: (await host.exists(path)) ? { kind: 'file', path } : { kind: 'container-journal', id },
          canStop: textAt(spec, 'annotations', 'io.podman.annotations.autoremove') !== 'TRUE',
        },
        id,
        pid: Number(await readText(host, `${state}/${directory}/pidfile`)),
        recordedState: valueAt(status, 'state') === pausedState ? 'paused' : undefined,
        restartPolicy: textAt(config, 'restart_policy') || 'no',
        restartCount: Number(textAt(status, 'restartCount')) || 0,
        compose: parseComposeLabels(valueAt(config, 'labels')),
        // The label of podman-compose names a unit for the whole project, which need not exist.
        unit: /^(?!podman-compose@)(\w[\w@.:-]*)\.service$/u.exec(
          textAt(config, 'labels', 'PODMAN_SYSTEMD_UNIT'),
        )?.[1],
        network: { owner: ownerId, attachments: await readAttachments(host, root, ownerId, owner) },
        extraHosts: textsAt(owner, 'hostsAdd'),
        image: textAt(config, 'rootfsImageName'),
        listPluginMounts: () => listPluginMounts(host, root, config),
        // An overlay is mounted at `merged` only while the container runs.
        findLayer: async () => textAt(spec, 'root', 'path').replace(/\/merged$/u, '/diff') || undefined,
        ports: parsePorts(owner),
      };
    }
  }
}

const rewriteMs = 3_000;
const pollMs = 20;

/**
 * At each start, Podman removes the OCI spec and then writes it again (`saveSpec` in libpod). A container in a restart
 * loop must not vanish meanwhile, so this waits for the spec while its directory has just changed.
 */
async function readSpec(host: HostFiles, directory: string): Promise<unknown> {
  const path = `${directory}/config.json`;
  let spec = await readJson(host, path);
  for (let waitedMs = 0; spec === undefined && waitedMs < rewriteMs; waitedMs += pollMs) {
    await pause(pollMs);
    const status = await tryRead(directory, async () => stat(await host.actualPath(directory)));
    // `host.read` would return its remembered result.
    spec = parseJson(String((await tryRead(path, () => host.readEnd(path, fileBytesMax))) ?? ''));
    if (status === undefined || Date.now() - status.mtimeMs > rewriteMs) {
      break;
    }
  }
  return spec;
}

/** Source: libpod/define/containerstate.go */
const pausedState = 5;

/** The bbolt file has the networks of a container in a bucket, and SQLite has them in its configuration. */
async function readAttachments(
  host: HostFiles,
  root: string,
  id: string,
  config: unknown,
): Promise<readonly NetworkAttachment[]> {
  const bucket = ['ctr', id, 'networks'];
  const stored = await readBolt(host, `${root}/libpod/bolt_state.db`, async (database) => {
    const read = async (name: string) => [name, parseJson(await readValue(database, bucket, name))] as const;
    return Promise.all((await listKeys(database, bucket)).map(read));
  });
  const names = [textAt(config, 'name'), textAt(config, 'spec', 'hostname')];
  return (stored?.length ? stored : entriesAt(config, 'newNetworks')).map(([network, options]) => ({
    network,
    hosts: [...names, ...textsAt(options, 'aliases'), ...textsAt(options, 'static_ips')],
  }));
}

async function readStorage(host: HostFiles) {
  const storage = await readText(host, '/etc/containers/storage.conf');
  const root = findTomlPath(storage, 'graphroot') ?? '/var/lib/containers/storage';
  const state = findTomlPath(storage, 'runroot') ?? '/run/containers/storage';
  return { root, state };
}

async function listPluginMounts(host: HostFiles, root: string, config: unknown): Promise<readonly string[]> {
  const volumes = await filterAsync(itemsAt(config, 'namedVolumes'), async (volume) =>
    isMountingPlugin(
      textAt(await readConfig(host, root, 'vol', textAt(volume, 'volumeName')), 'volumeDriver'),
    ),
  );
  return volumes.map((volume) => textAt(volume, 'dest'));
}

/** Reads the record of the volume with this mount point. It is `STORE/volumes/NAME/_data`, unless `volume_path` is set. */
export async function readPodmanVolume(host: HostFiles, point: string): Promise<unknown> {
  const read = (root: string) => readConfig(host, root, 'vol', posix.basename(posix.dirname(point)));
  const record = await read((await readStorage(host)).root);
  return textAt(record, 'mountPoint') === point ? record : read(posix.resolve(point, '../../..'));
}

/** The SQLite table and its key column that have replaced each bucket. */
const tables = { ctr: ['Container', 'ID'], vol: ['Volume', 'Name'] } as const;

/** Installations since Podman 4.8 use SQLite, and older installations keep their bbolt file. */
async function readConfig(
  host: HostFiles,
  root: string,
  bucket: keyof typeof tables,
  id: string,
  part: 'config' | 'state' = 'config',
): Promise<unknown> {
  const text = await readBolt(host, `${root}/libpod/bolt_state.db`, (database) =>
    readValue(database, [bucket, id], part),
  );
  const query = async (path: string) => {
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
    const database = new DatabaseSync(await host.actualPath(path), { readOnly: true });
    try {
      // SQLite ignores the case of a table's name.
      const [table, column] = tables[bucket];
      const row = database
        .prepare(`SELECT CAST(JSON AS TEXT) AS text FROM ${table}${part} WHERE ${column} = ?`)
        .get(id);
      return textAt({ ...row }, 'text');
    } finally {
      database.close();
    }
  };
  const usesSql = !text && (await host.exists(`${root}/db.sql`));
  return parseJson((usesSql ? await tryRead(`${root}/db.sql`, query) : text) ?? '');
}

const rangeMax = 1_000;

/** Podman joins adjacent ports, such as 2379 and 2380, into a range. */
const parsePorts = (config: unknown): readonly PublishedPort[] =>
  itemsAt(config, 'newPortMappings')
    .filter((each) => textAt(each, 'protocol').includes('tcp'))
    .flatMap((each) =>
      Array.from({ length: Math.min(Number(textAt(each, 'range')) || 1, rangeMax) }, (_, offset) => ({
        inside: Number(textAt(each, 'container_port')) + offset,
        host: textAt(each, 'host_ip'),
        port: Number(textAt(each, 'host_port')) + offset,
      })),
    );
