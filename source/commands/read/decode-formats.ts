/** The inputs of `decode` that are not as an API server stores them. */

import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { findMarkedEncoding, textOfFile } from '../../../node-core/shared/text-file.js';
import { gunzipIfCompressed } from '../../base/bytes/gzip.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { isYamlText } from '../../kubernetes/codec/formats/yaml.js';
import { type PrintedValue, printValue, type ValueForm } from '../shared/output/stored-value.js';
import { inputMax } from './decode-input.js';

export const nameFormat = (format: string): string => `recognized as ${format}`;

/** Removes gzip or a byte-order mark from a whole input, which may have several values. @throws ExpectedError */
export function unwrapInput(input: Buffer): { readonly bytes: Buffer; readonly format: string | undefined } {
  const unpacked = unpackInput(input);
  const bytes = withoutByteOrderMark(unpacked);
  if (unpacked !== input) {
    return { bytes, format: 'gzip' };
  }
  const encoding = input[0] === 0xef ? 'UTF-8 with BOM' : 'UTF-16';
  return { bytes, format: bytes === input ? undefined : encoding };
}

/** Unpacks gzip. Other bytes stay as they are. @throws ExpectedError */
function unpackInput(bytes: Buffer, mayHaveLineFeed = bytes.at(-1) === 0x0a): Buffer {
  try {
    return gunzipIfCompressed(bytes, inputMax);
  } catch (error) {
    // etcdctl prints a line feed after a value.
    if (!(error instanceof RangeError) && mayHaveLineFeed) {
      return unpackInput(bytes.subarray(0, -1), false);
    }
    throw new ExpectedError(
      error instanceof RangeError
        ? `it is gzip of more than ${inputMax / 1_000_000} MB: unpack it with gunzip`
        : `it is damaged gzip: ${errorMessage(error)}`,
    );
  }
}

/**
 * Restores a value from a file that was saved as text with a byte-order mark. No Kubernetes value begins with
 * one.
 * @throws Error when the value was binary, because its bytes are lost.
 */
export function withoutByteOrderMark(bytes: Buffer): Buffer {
  const encoding = findMarkedEncoding(bytes);
  const text = encoding === undefined ? '' : textOfFile(bytes, new TextDecoder(encoding));
  if (text.startsWith('k8s\0')) {
    throw new ExpectedError(
      'it was saved as text, which destroyed its bytes (> in Windows PowerShell does that); save it again with cmd, or on the master',
    );
  }
  return text === '' || /[\0\uFFFD]/u.test(text) ? bytes : Buffer.from(text);
}

/** Prints the value of another program. Undefined if its format is not recognized. */
export function printFormatted(
  value: Buffer,
  described: KubeValue,
  form: ValueForm,
): PrintedValue | undefined {
  // etcdctl prints a line feed after a value.
  const bare = value.at(-1) === 0x0a ? value.subarray(0, -1) : value;
  const isYaml = described.kind === 'text' && isYamlText(described.text);
  const recognized =
    recognizeValue(value) ?? (isYaml ? { format: 'YAML', text: described.text } : recognizeValue(bare));
  if (recognized === undefined) {
    return undefined;
  }
  const { format, text } = recognized;
  if (text === undefined) {
    return { text: '', sentences: [nameFormat(format)], isSound: false };
  }
  const content = describeValue(Buffer.from(text.replaceAll('\r\n', '\n')));
  const isString = content.kind === 'text' && form.form === 'json' && !/^-?[1-9]\d*$|^0$/u.test(text);
  const printed = printValue(isString ? { kind: 'json', tree: text } : content, form);
  return { ...printed, sentences: [nameFormat(format), ...printed.sentences] };
}
