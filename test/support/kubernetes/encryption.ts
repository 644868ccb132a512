/** EncryptionConfigurations for a real API server, a KMS plugin for it, and values as it would encrypt them. */

import { createCipheriv, createDecipheriv, createHash, randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { Server, ServerCredentials, type sendUnaryData, status } from '@grpc/grpc-js';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { FieldScanner } from '../../../source/kubernetes/codec/wire.js';
import { entry, field } from './wire-writer.js';

export type Cipher = 'aescbc' | 'aesgcm' | 'secretbox';

export interface TestKey {
  readonly provider: Cipher;
  readonly name: string;
  readonly secret: Buffer;
}

/** The same `seed` gives the same secret. */
export function testKey(provider: Cipher, name = 'key1', seed = `${provider} ${name}`): TestKey {
  return { provider, name, secret: createHash('sha256').update(seed).digest() };
}

export type TestProvider = TestKey | Pick<KmsPlugin, 'kms'> | 'identity';

function formatProvider(each: TestProvider): object {
  if (each === 'identity') {
    return { identity: {} };
  }
  return 'kms' in each
    ? { kms: each.kms }
    : { [each.provider]: { keys: [{ name: each.name, secret: each.secret.toString('base64') }] } };
}

/** Providers by resource; commas separate the resources of one entry: `{ 'secrets,configmaps': [key, 'identity'] }`. */
export type TestConfiguration = Readonly<Record<string, readonly TestProvider[]>>;

export function formatConfiguration(entries: TestConfiguration): string {
  const resources = Object.entries(entries).map(([names, providers]) => ({
    resources: names.split(','),
    providers: providers.map(formatProvider),
  }));
  return JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources,
  });
}

/** @returns the flag, which is the same for the API server and for etcdscope */
export async function writeConfiguration(path: string, entries: TestConfiguration): Promise<string> {
  await writeFile(path, formatConfiguration(entries));
  return `--encryption-provider-config=${path}`;
}

export function sealGcm(secret: Buffer, plaintext: Uint8Array, aad = ''): Buffer {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', secret, nonce).setAAD(Buffer.from(aad));
  return Buffer.concat([nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
}

export function sealCbc(secret: Buffer, plaintext: Uint8Array): Buffer {
  const iv = randomBytes(16);
  const cipher = createCipheriv('aes-256-cbc', secret, iv);
  return Buffer.concat([iv, cipher.update(plaintext), cipher.final()]);
}

function sealBox(secret: Buffer, plaintext: Uint8Array): Buffer {
  const nonce = randomBytes(24);
  return Buffer.concat([nonce, xsalsa20poly1305(secret, nonce).encrypt(plaintext)]);
}

/** Encrypts a value for tests that have no API server. */
export function encryptValue(
  { provider, name, secret }: TestKey,
  etcdKey: string,
  plaintext: Uint8Array,
): Buffer {
  const seal = { aescbc: sealCbc, aesgcm: sealGcm, secretbox: sealBox }[provider];
  return Buffer.concat([Buffer.from(`k8s:enc:${provider}:v1:${name}:`), seal(secret, plaintext, etcdKey)]);
}

export interface KmsPlugin {
  /** The provider's settings. KMS v1 needs `--feature-gates=KMSv1=true`. */
  readonly kms: { apiVersion: 'v1' | 'v2'; name: string; endpoint: string; timeout: string };
  /** The key that wraps data keys. It follows from the name, so a restarted plugin reads the same values. */
  readonly secret: Buffer;
  /** May be changed while the plugin runs. */
  behavior: 'works' | 'fails' | 'hangs';
  decryptCalls: number;
  stop(): void;
}

export const kmsKeyId = 'kek-1';
export const kmsAnnotation = entry(4, 'version.kms.example.com', '1');

function readField(message: Buffer, number: number): Buffer {
  for (const scanner = new FieldScanner(message, 0, message.length); scanner.next();) {
    if (scanner.number === number) {
      return message.subarray(scanner.start, scanner.end);
    }
  }
  return Buffer.alloc(0);
}

function listKmsMethods(plugin: KmsPlugin): Readonly<Record<string, (request: Buffer) => Buffer>> {
  const unwrap = (data: Buffer, isComplete: boolean): Buffer => {
    if (!isComplete) {
      throw new Error('the request lacks a field');
    }
    const decipher = createDecipheriv('aes-256-gcm', plugin.secret, data.subarray(0, 12));
    decipher.setAuthTag(data.subarray(-16));
    return field(1, decipher.update(data.subarray(12, -16)), decipher.final());
  };
  const wrap = (data: Buffer) => field(1, sealGcm(plugin.secret, data));
  const [v1, v2] = ['/v1beta1.KeyManagementService', '/v2.KeyManagementService'];
  return {
    [`${v1}/Version`]: () => Buffer.concat([field(1, 'v1beta1'), field(2, 'test'), field(3, '1')]),
    [`${v1}/Encrypt`]: (request) => wrap(readField(request, 2)),
    [`${v1}/Decrypt`]: (request) => unwrap(readField(request, 2), `${readField(request, 1)}` === 'v1beta1'),
    [`${v2}/Status`]: () => Buffer.concat([field(1, 'v2'), field(2, 'ok'), field(3, kmsKeyId)]),
    [`${v2}/Encrypt`]: (request) =>
      Buffer.concat([wrap(readField(request, 1)), field(2, kmsKeyId), field(3, readField(kmsAnnotation, 4))]),
    [`${v2}/Decrypt`]: (request) =>
      unwrap(
        readField(request, 1),
        readField(request, 2).length > 0 &&
          `${readField(request, 3)}` === kmsKeyId &&
          request.includes(kmsAnnotation),
      ),
  };
}

/** Serves KMS v1 and v2 on a Unix socket, in this process. `@name` is an abstract socket. */
export async function startKmsPlugin(
  socket: string,
  { apiVersion = 'v2', name = 'vault', timeout = '30s' }: Partial<KmsPlugin['kms']> = {},
): Promise<KmsPlugin> {
  const server = new Server();
  const plugin: KmsPlugin = {
    kms: { apiVersion, name, endpoint: `unix://${socket.replace(/^@/u, '/@')}`, timeout },
    secret: createHash('sha256').update(name).digest(),
    behavior: 'works',
    decryptCalls: 0,
    stop: () => server.forceShutdown(),
  };
  const same = (bytes: Buffer) => bytes;
  for (const [path, respond] of Object.entries(listKmsMethods(plugin))) {
    const handle = ({ request }: { request: Buffer }, done: sendUnaryData<Buffer>): void => {
      plugin.decryptCalls += Number(path.endsWith('Decrypt'));
      if (plugin.behavior === 'fails') {
        done({ code: status.INTERNAL, details: 'the vault is sealed' });
      } else if (plugin.behavior === 'works') {
        done(null, respond(request));
      }
    };
    server.register(path, handle, same, same, 'unary');
  }
  await new Promise((resolve, reject) =>
    server.bindAsync(`unix:${socket.replace(/^@/u, '\0')}`, ServerCredentials.createInsecure(), (error) =>
      error === null ? resolve(undefined) : reject(error),
    ),
  );
  return plugin;
}
