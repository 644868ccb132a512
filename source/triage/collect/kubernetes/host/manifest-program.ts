/** Works out which files a program of the control plane needs. */

import { posix } from 'node:path';
import type { LaunchedProgram } from '../../../../host/launch.js';
import type { Manifest } from '../../../../host/manifests/manifest.js';
import { findProgram, listVolumes, type PodProgram } from '../../../../host/manifests/pod.js';
import { isLiteralCommand } from '../../../../host/program-call.js';
import { isWithin } from '../../../../host/resolve-links.js';
import type { Settings } from '../../../../host/settings.js';
import { findYamlValue, itemsOf, textOf, type YamlValue } from '../../../../host/yaml/yaml-value.js';
import type { MissingFile } from '../../../evidence/kubernetes/evidence.js';

/** A program as its manifest or its unit starts it. */
export interface HostProgram extends LaunchedProgram {
  /** True if the kubelet asks `/readyz` without credentials. */
  readonly hasAnonymousProbe: boolean;
  /** The addresses of the probes whose failure makes the kubelet restart the container. */
  readonly restartProbes: readonly {
    readonly name: string;
    readonly host: string | undefined;
    readonly port: number;
  }[];
  /** Files and directories that the program's container needs from the host. */
  readonly neededFiles: readonly MissingFile[];
  /** Files that its flags name, and that neither a mount nor the image has. */
  readonly unmountedFiles: readonly MissingFile[];
  /** True when a volume covers this path of the container. */
  readonly isMounted: (path: string) => boolean;
}

export type ManifestProgram = HostProgram & PodProgram;

/** Flags whose value is a file that the program reads when it starts. */
const fileFlag = /^(?!log-file$).*(?:file|cert|key|config|certificate|kubeconfig)$/u;

/** The images of the control plane have only their program and public CAs. The runtime adds the rest. */
const inImage = /^\/(?:usr|dev|proc|etc\/(?:ssl\/certs\/ca-|pki\/tls)|var\/run\/secrets)/u;

/** Undefined when the manifest runs another program, or a wrapper starts it in a way that is not understood. */
export function describeProgram(manifest: Manifest, name: string): ManifestProgram | undefined {
  const program = findProgram(manifest, name);
  if (program === undefined) {
    return undefined;
  }
  const { spec, command, mounts } = program.container;
  // A script can make files and paths that the manifest does not show.
  const named = isLiteralCommand(command) ? listNamedFiles(program.settings) : [];
  const onHost = named.filter(({ path }) =>
    mounts.some(({ inside, outside }) => outside !== undefined && isWithin(path, posix.join('/', inside))),
  );
  const isMounted = (path: string): boolean =>
    mounts.some(({ inside }) => isWithin(path, posix.join('/', inside)));
  const probe = findYamlValue(spec, 'readinessProbe', 'httpGet');
  return {
    ...program,
    hasAnonymousProbe:
      textOf(findYamlValue(probe, 'path'))?.startsWith('/readyz') === true &&
      itemsOf(findYamlValue(probe, 'httpHeaders')).length === 0,
    restartProbes: listRestartProbes(spec),
    isMounted,
    neededFiles: [
      ...listVolumes(manifest.document).flatMap(({ name = '', path, mustExist }) =>
        mustExist && path !== undefined ? { path, namedBy: `volume ${name}` } : [],
      ),
      ...onHost.map((file) => ({ ...file, path: program.hostPath(file.path) })),
    ],
    // A container without any mount must have a custom image, which may contain the files.
    unmountedFiles: named.filter(({ path }) => mounts.length > 0 && !inImage.test(path) && !isMounted(path)),
  };
}

/** A unit has no probes, and no mounts that hide the host's files. */
export const describeService = (service: LaunchedProgram): HostProgram => ({
  ...service,
  hasAnonymousProbe: false,
  restartProbes: [],
  isMounted: () => true,
  neededFiles: listNamedFiles(service.settings).map((file) => ({
    ...file,
    path: service.hostPath(file.path),
  })),
  unmountedFiles: [],
});

function listRestartProbes(container: YamlValue | undefined): HostProgram['restartProbes'] {
  return ['startupProbe', 'livenessProbe'].flatMap((name) => {
    const target = findYamlValue(container, name, 'httpGet') ?? findYamlValue(container, name, 'tcpSocket');
    const given = findYamlValue(target, 'port') ?? '';
    const named = itemsOf(findYamlValue(container, 'ports')).find(
      (each) => findYamlValue(each, 'name') === given,
    );
    const port = Number(findYamlValue(named, 'containerPort') ?? given);
    return Number.isInteger(port) && port > 0 && port < 65_536
      ? { name, host: textOf(findYamlValue(target, 'host')), port }
      : [];
  });
}

function listNamedFiles(settings: Settings): readonly MissingFile[] {
  return [...settings].flatMap(([flag, value]) => {
    // `CERTIFICATE,KEY:NAMES`
    const paths = flag === 'tls-sni-cert-key' ? value.replace(/:.*/su, '').split(',') : [value];
    return paths.flatMap((path) =>
      fileFlag.test(flag) && path.startsWith('/')
        ? [{ path: posix.normalize(path), namedBy: `--${flag}` }]
        : [],
    );
  });
}
