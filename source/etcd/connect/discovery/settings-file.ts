import { refuseUtf16, textOfHostFile } from '../../../../node-core/shared/text-file.js';
import type { HostFiles } from '../../../host/host-files.js';
import type { HostPath } from '../../../host/host-path.js';
import { type Settings, settingsFromConfiguration } from '../../../host/settings.js';
import { loadYamlFile, type YamlFile } from '../../../host/yaml/yaml-file.js';
import type { YamlValue } from '../../../host/yaml/yaml-value.js';
import { ConnectionError } from '../connection-error.js';
import { describeReadError, type NamedFile, readNamedFile } from '../pem-files.js';
import { ignoreMissing } from './optional-files.js';

/**
 * Reads a unit, or a file of variables or arguments. Neither systemd, Docker nor a shell reads UTF-16.
 * @throws ConnectionError
 */
export const readHostText = (host: HostFiles, file: NamedFile): Promise<string> =>
  readNamedFile(file, 'file', host.read, (bytes) => {
    refuseUtf16(bytes);
    return textOfHostFile(bytes);
  });

/** Undefined when the file does not exist. @throws ConnectionError */
export const readOptionalText = (
  host: HostFiles,
  value: string,
  source: string,
): Promise<string | undefined> => ignoreMissing(readHostText(host, { value, source }));

/** Reads a YAML file of the host. @throws ConnectionError */
export async function readYamlFile(host: HostFiles, { value, source }: NamedFile): Promise<YamlValue> {
  if (value === '') {
    throw new ConnectionError(`${source} is empty: give the path of the file.`);
  }
  const file = await loadYamlFile(host, value);
  const failure = findYamlFailure(file, source);
  if (failure !== undefined) {
    throw failure;
  }
  return file.document;
}

export function findYamlFailure(
  { path, readError, problem }: YamlFile,
  source: string,
): ConnectionError | undefined {
  if (readError !== undefined) {
    const { text, fault } = describeReadError(readError);
    return new ConnectionError(`file ${path} (${source}) ${text}`, fault);
  }
  return problem === undefined
    ? undefined
    : new ConnectionError(
        `file ${path} (${source}) cannot be parsed, ${problem}: give --endpoints and the certificates instead.`,
      );
}

/** Returns the settings in the configuration file if there is one, because etcd then ignores all other settings. */
export async function withConfigurationFile(
  settings: Settings,
  host: HostFiles,
  source: string,
  hostPath: HostPath,
): Promise<Settings> {
  const path = settings.get('config-file');
  return path === undefined
    ? settings
    : settingsFromConfiguration(await readYamlFile(host, { value: hostPath(path), source }));
}
