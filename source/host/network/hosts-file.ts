import { isIP } from 'node:net';

/** Parses the text of /etc/hosts. Names and addresses are returned in lower case. */
export const parseHosts = (text: string): readonly (readonly [name: string, address: string])[] =>
  text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/su, '').trim().toLowerCase().split(/\s+/u);
    return isIP(address) === 0 ? [] : names.map((name) => [name, address] as const);
  });
