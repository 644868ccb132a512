import { type HostPath, mapDirectories } from '../../../etcd/connect/discovery/host-path.js';
import { findCall } from '../../../etcd/connect/discovery/program-call.js';
import { type Settings, settingsFromArguments } from '../../../etcd/connect/discovery/settings.js';
import {
  findYamlValue,
  itemsOf,
  textOf,
  type YamlValue,
} from '../../../etcd/connect/discovery/yaml/yaml-value.js';

/** One program of the control plane, as its manifest describes it. */
export interface ManifestProgram {
  /** Its flags, without dashes. */
  readonly settings: Settings;
  readonly hostPath: HostPath;
  /** Files and directories that the program's container needs from the host. */
  readonly neededFiles: readonly { readonly path: string; readonly namedBy: string }[];
}

interface Mount {
  readonly inside: string;
  readonly outside: string;
}

/** Flags whose value is a file that the program reads when it starts. */
const fileFlag = /(?:file|cert|key|config|certificate|kubeconfig)$/u;

/** Finds the container that runs the program. Undefined when the manifest runs another one. */
export function findProgram(manifest: YamlValue, program: string): ManifestProgram | undefined {
  for (const container of itemsOf(findYamlValue(manifest, 'spec', 'containers'))) {
    const words = ['command', 'args'].flatMap((part) =>
      itemsOf(findYamlValue(container, part)).flatMap((word) => textOf(word) ?? []),
    );
    const call = findCall(program, words, new Map());
    if (call !== undefined) {
      const settings = settingsFromArguments(call.args);
      const mounts = listMounts(manifest, container);
      return {
        settings,
        hostPath: mapDirectories(mounts),
        neededFiles: [...listRequiredVolumes(manifest), ...listNamedFiles(settings, mounts)],
      };
    }
  }
  return undefined;
}

/** The kubelet does not start a pod whose volume must exist and does not. */
function listRequiredVolumes(manifest: YamlValue): ManifestProgram['neededFiles'] {
  return itemsOf(findYamlValue(manifest, 'spec', 'volumes')).flatMap((volume) => {
    const path = textOf(findYamlValue(volume, 'hostPath', 'path'));
    const type = textOf(findYamlValue(volume, 'hostPath', 'type'));
    return path !== undefined && (type === 'File' || type === 'Directory')
      ? [{ path, namedBy: `volume ${textOf(findYamlValue(volume, 'name')) ?? ''}` }]
      : [];
  });
}

/** Files outside of the host's directories are part of the image. */
function listNamedFiles(settings: Settings, mounts: readonly Mount[]): ManifestProgram['neededFiles'] {
  const hostPath = mapDirectories(mounts);
  const isMounted = (path: string): boolean =>
    mounts.some(({ inside }) => path === inside || path.startsWith(`${inside.replace(/\/+$/u, '')}/`));
  return [...settings].flatMap(([flag, value]) =>
    fileFlag.test(flag) && value.startsWith('/') && isMounted(value)
      ? [{ path: hostPath(value), namedBy: `--${flag}` }]
      : [],
  );
}

function listMounts(manifest: YamlValue, container: YamlValue): readonly Mount[] {
  const volumes = new Map(
    itemsOf(findYamlValue(manifest, 'spec', 'volumes')).map((volume) => [
      textOf(findYamlValue(volume, 'name')),
      textOf(findYamlValue(volume, 'hostPath', 'path')),
    ]),
  );
  return itemsOf(findYamlValue(container, 'volumeMounts')).flatMap((mount) => {
    const inside = textOf(findYamlValue(mount, 'mountPath'));
    const outside = volumes.get(textOf(findYamlValue(mount, 'name')));
    const below = textOf(findYamlValue(mount, 'subPath'));
    return inside === undefined || outside === undefined
      ? []
      : [{ inside, outside: below === undefined ? outside : `${outside}/${below}` }];
  });
}
