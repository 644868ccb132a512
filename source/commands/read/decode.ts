import { errorMessage } from '../../../node-core/shared/error-message.js';
import { safeText } from '../../base/text/safe-text.js';
import { findPacker } from '../../etcd/snapshots/compression.js';
import { DamageFinder, findDamage, withoutCarriageReturns } from '../../kubernetes/codec/damage.js';
import { findFailure } from '../../kubernetes/codec/decryption-record.js';
import { describeValue, type KubeValue } from '../../kubernetes/codec/describe.js';
import { describeStorage } from '../../kubernetes/codec/describe-storage.js';
import { type Command, type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import { configurationFlag } from '../shared/keyring-flags.js';
import {
  managedFieldsFlag,
  type PrintedValue,
  printValue,
  showsManagedFields,
  type ValueForm,
} from '../shared/output/stored-value.js';
import { write } from '../shared/output/write.js';
import { createDecryptor, type DecryptPieces, etcdKeyFlag } from './decode-decryption.js';
import { nameFormat, printFormatted, unwrapInput } from './decode-formats.js';
import { inputName, readInput } from './decode-input.js';
import { type Piece, splitPieces } from './decode-pieces.js';

export const decodeCommand: Command = {
  name: 'decode',
  summary: 'decode a stored value, without a cluster',
  description: 'Prints a Kubernetes object as kubectl does. Also decodes gzip, protobuf and other formats.',
  operands: '[FILE|-]...',
  connects: false,
  isListing: () => true,
  flags: [
    {
      name: 'output',
      short: 'o',
      type: 'string',
      choices: ['yaml', 'json'],
      description: 'output format (default yaml)',
    },
    {
      name: 'show-secrets',
      type: 'boolean',
      description:
        'print the contents of Secrets on a terminal, and of encrypted Secrets anywhere; unencrypted Secrets are always printed into a pipe or a file',
    },
    managedFieldsFlag,
    configurationFlag,
    etcdKeyFlag,
  ],
  exitCodes: [
    { code: 0, meaning: 'every value was decoded' },
    { code: 1, meaning: 'a value is damaged, or cannot be read' },
  ],
  examples: {
    'etcdctl get --print-value-only /registry/pods/default/web-1 | etcdscope decode': 'print a pod as YAML',
    'etcdctl get --prefix /registry/pods/shop/ -w json | etcdscope decode':
      'print every pod of a namespace as YAML',
    'etcdscope decode -o json pod.bin service.bin': 'print two saved values as JSON',
  },
  run: decodeInputs,
};

interface DecodeOptions extends ValueForm {
  /** The ciphertext of a Secret in a pipe is no reason to print its contents. */
  readonly showsEncryptedSecrets: boolean;
  readonly decrypt: DecryptPieces;
}

async function decodeInputs(invocation: Invocation): Promise<number> {
  const { operands, flags, io } = invocation;
  if (operands.length === 0 && io.stdin.isTTY === true) {
    throw new UsageError('there is no value to decode; name a FILE, or pipe a value in');
  }
  const inputs = operands.length === 0 ? ['-'] : operands;
  let failures = 0;
  let documents = 0;
  // Secrets are masked on a terminal, where others may see the screen. A program needs the whole object.
  const options: DecodeOptions = {
    form: flags.get('output') === 'json' ? 'json' : 'yaml',
    showsSecrets: flags.has('show-secrets') || io.stdout.isTTY !== true,
    showsEncryptedSecrets: flags.has('show-secrets'),
    showsManagedFields: showsManagedFields(flags),
    decrypt: await createDecryptor(invocation),
  };
  for (const input of inputs) {
    for (const decoded of await decodeInput(input, options, io)) {
      const { text, isSound } = decoded.printed;
      await writeDecoded(decoded, options.form === 'yaml' && documents > 0 ? '---\n' : '', io);
      documents += text === '' ? 0 : 1;
      failures += isSound ? 0 : 1;
    }
  }
  return failures === 0 ? 0 : 1;
}

async function writeDecoded({ name, printed }: Decoded, separator: string, io: CommandIo): Promise<void> {
  if (printed.text !== '') {
    await write(io.stdout, separator + printed.text);
  }
  for (const sentence of printed.sentences) {
    await write(io.stderr, `etcdscope: ${name}: ${sentence}\n`);
  }
}

/** One value of an input, with its name for messages. */
interface Decoded {
  readonly name: string;
  readonly printed: PrintedValue;
}

const toFailedValue = (sentence: string): PrintedValue => ({
  text: '',
  sentences: [sentence],
  isSound: false,
});

async function decodeInput(
  input: string,
  options: DecodeOptions,
  io: CommandIo,
): Promise<readonly Decoded[]> {
  const name = inputName(input);
  try {
    const { bytes, format } = unwrapInput(await readInput(input, io));
    const packer = findPacker(bytes);
    if (packer !== undefined) {
      return [{ name, printed: toFailedValue(`it is compressed with ${packer.name}: unpack it first`) }];
    }
    const pieces = bytes.length === 0 ? [] : await options.decrypt(splitPieces(bytes));
    if (pieces.length === 0) {
      return [{ name, printed: toFailedValue('it is empty; does the key exist?') }];
    }
    const damaged = pieces.filter(isDamaged).length;
    const repaired =
      damaged > 0 && bytes.includes('\r\n')
        ? await options.decrypt(splitPieces(withoutCarriageReturns(bytes)))
        : [];
    const isRepaired = repaired.length > 0 && repaired.filter(isDamaged).length < damaged;
    const finder = new DamageFinder([]);
    const hints = [
      ...(format === undefined ? [] : [nameFormat(format)]),
      ...(isRepaired ? [repairedHint] : []),
    ];
    const printing = { ...options, acceptsText: format !== undefined };
    return (isRepaired ? repaired : pieces).map((piece, index) => ({
      name: piece.key === undefined ? name : `${name}, ${safeText(piece.key)}`,
      printed: printPiece(piece, printing, finder, index === 0 ? hints : []),
    }));
  } catch (error) {
    io.signal.throwIfAborted();
    return [{ name, printed: toFailedValue(errorMessage(error)) }];
  }
}

const repairedHint =
  'its line feeds had become CR LF, as a terminal makes them (ssh -t, kubectl exec -t); they were restored';

const isDamaged = ({ value }: Piece): boolean =>
  findDamage(value) !== undefined || findFailure(value)?.reason === 'wrong-key';

function printPiece(
  { key, value }: Piece,
  options: DecodeOptions & { readonly acceptsText: boolean },
  finder: DamageFinder,
  repairs: readonly string[],
): PrintedValue {
  const described = describeValue(value);
  const storage = describeStorage(value);
  const hints = storage === undefined ? repairs : [...repairs, safeText(storage)];
  const showsSecrets = storage === undefined ? options.showsSecrets : options.showsEncryptedSecrets;
  const found = finder.find(Buffer.from(key ?? '').toString('latin1'), value);
  const formatted =
    found === undefined ? printFormatted(value, described, { ...options, showsSecrets }) : undefined;
  if (formatted !== undefined) {
    return { ...formatted, sentences: [...hints, ...formatted.sentences] };
  }
  const { text, sentences, isSound } = printValue(described, { ...options, showsSecrets });
  const damage = found ?? (options.acceptsText ? undefined : describeForeignText(described));
  if (damage === undefined) {
    return { text, sentences: [...hints, ...sentences], isSound };
  }
  // The sentences already say what is wrong inside an object. For other bytes the damage says more.
  const isBinary = described.kind === 'binary';
  const said = [...(isBinary ? [] : sentences), ...(isSound || isBinary ? [safeText(damage)] : [])];
  return { text, sentences: [...hints, ...said], isSound: false };
}

/** An API server stores no plain text but a number, under compact_rev_key. */
function describeForeignText(value: KubeValue): string | undefined {
  return value.kind !== 'text' || /^\d+\n?$/u.test(value.text)
    ? undefined
    : 'it is text, not a Kubernetes object';
}
