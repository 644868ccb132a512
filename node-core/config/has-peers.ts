import { parseBoolean } from './boolean.js';
import type { Settings } from './setting.js';

/**
 * Returns whether the member opens its peer port: if the settings name other members, or ask for it. A member that runs
 * alone keeps the port closed, because a peer can change all data without a login.
 * @throws ConfigError
 */
export function hasPeers(given: Settings['given']): boolean {
  const flag = given.get('experimental-cluster');
  const members = (given.get('initial-cluster')?.text ?? '').split(',');
  const names = new Set(members.map((member) => member.trim().split('=')[0]));
  const domain = given.get('discovery-srv')?.text ?? '';
  return (flag !== undefined && parseBoolean(flag.source, flag.text)) || names.size > 1 || domain !== '';
}
