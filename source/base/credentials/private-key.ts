/** Finds PEM private keys, also inside JSON, YAML and binary values, and in base64 as in a kubeconfig. */

import { bufferOf } from '../bytes/buffer-of.js';

const mark = 'PRIVATE KEY';

/** The first line of a key, and soon after it base64. A manual that only quotes the line has none. */
const pemKey = /-----BEGIN [A-Z\d ]{0,20}PRIVATE KEY(?: BLOCK)?-----.{0,300}?[A-Za-z\d+/]{24}/su;

/** `PRIVATE KEY-----` in base64, at each of the three offsets. */
export const base64Marks = ['UFJJVkFURSBLRVktLS0t', 'BSSVZBVEUgS0VZLS0tLS', 'QUklWQVRFIEtFWS0tLS0t'];

/** Every value with a private key contains one of these texts. */
export const privateKeyMarks = [mark, ...base64Marks];

export function hasPrivateKey(value: string | Uint8Array): boolean {
  const content = typeof value === 'string' ? value : bufferOf(value);
  if (base64Marks.some((each) => content.includes(each))) {
    return true;
  }
  return (
    content.includes(mark) && pemKey.test(typeof content === 'string' ? content : content.toString('latin1'))
  );
}
