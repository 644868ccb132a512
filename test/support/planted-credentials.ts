import type { SeededRandom } from './seeded-random.js';

type Format = (host: string, name: string, credential: string) => string;

const printObject = (kind: string, fields: object): string =>
  JSON.stringify({ ...fields, apiVersion: 'v1', kind });

/** Each format writes a harmless host next to a credential. */
export const formats: Readonly<Record<string, Format>> = {
  json: (host, name, credential) => JSON.stringify({ host, [name]: credential }),
  jsonList: (host, name, credential) => JSON.stringify({ host, [name]: [credential] }),
  jsonInJson: (host, name, credential) => JSON.stringify({ a: JSON.stringify({ host, [name]: credential }) }),
  valueFirst: (host, name, value) => JSON.stringify({ host, name, value }, ['host', 'value', 'name']),
  yaml: (host, name, credential) => `${name}: ${credential} ${credential}\nhost: ${host}\n`,
  jsonSection: (host, _, key) => JSON.stringify({ host, 'key-auth': { key } }),
  yamlSection: (host, _, credential) => `key-auth:\n  host: ${host}\n  key: ${credential}\n`,
  yamlBlock: (host, name, credential) => `${name}: |\n  ${credential}\nhost: ${host}\n`,
  yamlEnv: (host, name, credential) => `host: ${host}\nenv:\n- name: ${name}\n  value: ${credential}\n`,
  env: (host, name, credential) => `export ${name}='${credential}'\nHOST=${host}\n`,
  ini: (host, name, credential) => `[db]\r\n${name} = ${credential}\r\nhost = ${host}\r\n`,
  toml: (host, name, credential) => `[db]\n${name} = """\n${credential}"""\nhost = "${host}"\n`,
  xml: (host, name, credential) => `<a><h>${host}</h><${name}>${credential}</${name}></a>`,
  xmlAttribute: (host, name, credential) => `<a h="${host}" key="${name}" value="${credential}"/>`,
  url: (host, _, credential) => `postgres://app:${credential}@${host}/shop`,
  query: (host, name, credential) => `https://a/?${name}=${credential}&host=${host}`,
  goDsn: (host, _, credential) => `app:${credential}@tcp(${host}:3306)/shop`,
  libpqDsn: (host, name, credential) => `${name}=${credential} host=${host}`,
  odbcDsn: (host, _, credential) => `Uid=a;Pwd=${credential};Data Source=${host}`,
  flags: (host, name, credential) => `run --${name} ${credential} --host ${host}`,
  headers: (host, _, credential) => `Authorization: Bearer ${credential}\r\nHost: ${host}\r\n`,
  podEnv: (host, name, value) =>
    printObject('Pod', { host, spec: { containers: [{ name: 'a', env: [{ name, value }] }] } }),
  podArgs: (host, name, credential) =>
    printObject('Pod', { host, spec: { containers: [{ name: 'a', args: [`--${name}`, credential] }] } }),
  configMap: (host, name, credential) =>
    printObject('ConfigMap', { data: { file: `host: ${host}\n${name}: ${credential}\n` } }),
};

export const credentialNames = ['password', 'DB_PASS', 'apiKey', 'client-secret', 'auth.token', 'PGPASSWORD'];

/** Matches a part of a planted credential, and nothing else on a screen. */
export const plantedPart = /[QZJ]{2}/u;

export function plantCredential(random: SeededRandom): string {
  const letters = () => Array.from({ length: 3 + random.below(20) }, () => random.pick([...'QZJ'])).join('');
  return letters() + random.pick([...'-_.!#$%*+/@:;&,7']) + letters();
}
