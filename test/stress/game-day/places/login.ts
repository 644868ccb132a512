/** etcd's user root, whose password the operator knows. */

export const password = 'game-day-password';

/** Every host has this file, and every user may read it. */
export const passwordPath = '/etc/etcd-password';

export const loginFlags = {
  none: [],
  'typed password': ['--user=root'],
  'password file': ['--user=root', `--password-file=${passwordPath}`],
} as const;

export type Login = keyof typeof loginFlags;
