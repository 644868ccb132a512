/** Edits etcd's settings where each layout has them. */

import { parseDocument } from 'yaml';
import { manifestDirectory } from '../game-day/hosts/static-pod.js';
import type { Layout } from '../game-day/layouts/layout.js';

/** Values by the name of their flag, without the dashes. */
export type Settings = Readonly<Record<string, string>>;

export const isStaticPod = ({ flagsPath }: Layout): boolean => flagsPath.startsWith(manifestDirectory);

export const locateSettings = ({ configPath, flagsPath }: Layout): string => configPath ?? flagsPath;

function setKey(content: string, flag: string, value: string): string {
  const document = parseDocument(content);
  const tlsKey = /^peer-(.*)/u.exec(flag)?.[1];
  document.setIn(
    tlsKey === undefined ? [flag] : ['peer-transport-security', tlsKey],
    value === 'true' || value,
  );
  return document.toString({ lineWidth: 0 });
}

function setFlag(layout: Layout, content: string, flag: string, value: string): string {
  if (layout.configPath !== undefined) {
    return setKey(content, flag, value);
  }
  if (isStaticPod(layout)) {
    const old = new RegExp(`--${flag}=.*`, 'u');
    const argument = `--${flag}=${value}`;
    return old.test(content) ? content.replace(old, argument) : layout.addFlag(content, argument);
  }
  const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
  return `${content.replace(new RegExp(`^${variable}=.*\n`, 'mu'), '')}${variable}="${value}"\n`;
}

/** Returns the content of the layout's file with these settings. */
export const applySettings = (layout: Layout, content: string, settings: Settings): string =>
  Object.entries(settings).reduce((text, [flag, value]) => setFlag(layout, text, flag, value), content);
