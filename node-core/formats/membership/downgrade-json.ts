import { parseFields } from '../v2-store.js';

export function encodeDowngradeJson(isEnabled: boolean, targetVersion: string): string {
  return JSON.stringify({ 'target-version': targetVersion, enabled: isEnabled });
}

/**
 * Returns the version to which a cluster is being downgraded. Undefined when it is not, and for a text that etcd would
 * refuse to start on. As in Go, the case of names does not matter, and the last of equal names counts.
 */
export function decodeDowngradeTarget(text: string): string | undefined {
  const fields = new Map(
    Object.entries(parseFields(text)).map(([name, value]) => [name.toLowerCase(), value]),
  );
  const target = fields.get('target-version');
  return fields.get('enabled') === true && typeof target === 'string' && target !== '' ? target : undefined;
}
