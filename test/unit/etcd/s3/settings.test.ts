import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { findProxy } from '../../../../source/etcd/s3/agent.js';
import type { StoreSettings } from '../../../../source/etcd/s3/bucket.js';
import { findCredentials } from '../../../../source/etcd/s3/credentials.js';
import { parseS3Url } from '../../../../source/etcd/s3/location.js';
import { readProfile } from '../../../../source/etcd/s3/profile.js';
import { findTarget, locateBucket } from '../../../../source/etcd/s3/target.js';
import { emptyFolder } from '../../../support/empty-folder.js';

interface Setup {
  readonly variables?: Record<string, string>;
  readonly files?: Record<string, string | Buffer>;
  readonly hostSettings?: StoreSettings;
  readonly bucket?: string;
}

/** Returns where requests would go, and with which key. It makes none. */
async function resolve(t: TestContext, { variables, files = {}, hostSettings, bucket = 'b' }: Setup) {
  const home = await emptyFolder(t);
  await mkdir(join(home, '.aws'));
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(home, '.aws', name), text);
  }
  const environment = { HOME: home, AWS_EC2_METADATA_DISABLED: 'true', ...variables };
  const options = { environment, hostSettings, signal: t.signal };
  const profile = await readProfile(options);
  const target = await findTarget(options, profile);
  const { accessKeyId, secretAccessKey } = await findCredentials(options, profile, target).read();
  return `${locateBucket(bucket, target)} ${target.region} ${accessKeyId}:${secretAccessKey}`;
}

const keys = { AWS_ACCESS_KEY_ID: 'env', AWS_SECRET_ACCESS_KEY: 's' };
const files = {
  config: `# comment
[default]
region = eu-west-1 ; Ireland
[profile  ceph]
Region=r1
services = own
s3 =
  addressing_style = virtual
output = json
[services own]
sts =
  endpoint_url = https://sts.example
s3 =
  endpoint_url = https://ceph.example:8443
`,
  credentials: `[default]
aws_access_key_id=default
aws_secret_access_key = a#b=c
[ceph] # the second site
aws_access_key_id = "ceph"
aws_secret_access_key = s
`,
};
const k3s = {
  origin: 'the settings of k3s',
  endpoint: 'https://minio.example',
  region: 'r2',
  credentials: { accessKeyId: 'k3s', secretAccessKey: 's' },
};

test('each setting comes from the variables, a chosen profile, the host, or the default profile', async (t) => {
  const cases: [Setup, string][] = [
    [{ variables: keys }, 'https://b.s3.us-east-1.amazonaws.com/ us-east-1 env:s'],
    [{ files }, 'https://b.s3.eu-west-1.amazonaws.com/ eu-west-1 default:a#b=c'],
    [{ files, variables: { AWS_PROFILE: 'ceph' } }, 'https://b.ceph.example:8443/ r1 ceph:s'],
    [
      { files, variables: { AWS_PROFILE: 'ceph', ...keys, AWS_REGION: 'r3' } },
      'https://b.ceph.example:8443/ r3 env:s',
    ],
    [
      {
        files: { credentials: '[profile p]\naws_access_key_id: p\naws_secret_access_key: s=' },
        variables: { AWS_PROFILE: 'p' },
      },
      'https://b.s3.us-east-1.amazonaws.com/ us-east-1 p:s=',
    ],
    [{ files, hostSettings: k3s }, 'https://minio.example/b/ r2 k3s:s'],
    // Another key alone must not send a backup to a stranger's bucket of that name on AWS.
    [{ variables: keys, hostSettings: k3s }, 'https://minio.example/b/ r2 env:s'],
    // The host's key is not for another server.
    [
      { files, hostSettings: k3s, variables: { AWS_ENDPOINT_URL: 'http://other:9000/s3/' } },
      'http://other:9000/s3/b/ eu-west-1 default:a#b=c',
    ],
    [
      { variables: { ...keys, AWS_ENDPOINT_URL: 'a', AWS_ENDPOINT_URL_S3: 'c:9000' } },
      'https://c:9000/b/ us-east-1 env:s',
    ],
    [
      { hostSettings: { ...k3s, endpoint: 'https://s3.amazonaws.com', region: 'cn-north-1' } },
      'https://b.s3.cn-north-1.amazonaws.com.cn/ cn-north-1 k3s:s',
    ],
    [
      { variables: { ...keys, AWS_ENDPOINT_URL: 's3.ap-southeast-2.amazonaws.com' }, bucket: 'a.b' },
      'https://s3.ap-southeast-2.amazonaws.com/a.b/ ap-southeast-2 env:s',
    ],
    [
      { variables: { AWS_ACCESS_KEY_ID: 'env\n', AWS_SECRET_ACCESS_KEY: 's\r\n' } },
      'https://b.s3.us-east-1.amazonaws.com/ us-east-1 env:s',
    ],
  ];
  for (const [setup, expected] of cases) {
    assert.equal(await resolve(t, setup), expected);
  }
});

test('a byte-order mark and CRLF give the same settings, and UTF-16 is refused by name', async (t) => {
  const variables = { AWS_PROFILE: 'ceph' };
  const resolveSaved = (encoding: BufferEncoding) => {
    const saved = Object.entries(files).map(([name, text]) => [
      name,
      Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, encoding),
    ]);
    return resolve(t, { variables, files: Object.fromEntries(saved) });
  };
  assert.equal(await resolveSaved('utf8'), await resolve(t, { variables, files }));
  await assert.rejects(resolveSaved('utf16le'), /config file\) cannot be read: it is in UTF-16; convert it/u);
});

test('wrong settings are named, and no secret is', async (t) => {
  const cases: [Setup, RegExp][] = [
    [{}, /no credentials for S3 were found/u],
    [{ variables: { AWS_SECRET_ACCESS_KEY: 'hush' } }, /AWS_ACCESS_KEY_ID is missing in the AWS_ variables/u],
    [{ files, variables: { AWS_PROFILE: 'typo' } }, /profile typo/u],
    [{ files: { ...files, config: '[default]\nrole_arn = arn' } }, /by role_arn/u],
    [{ files: { config: '[default]\ncredential_process = vault hush' } }, /by credential_process/u],
    [{ variables: { ...keys, AWS_ENDPOINT_URL: 'https://me:hush@s3' } }, /without credentials/u],
    [{ variables: { ...keys, AWS_REGION: 'evil.example/' } }, /is no region/u],
    [{ variables: { ...keys, AWS_SESSION_TOKEN: 'hush\nx' } }, /copy it again/u],
    [{ variables: { ...keys, AWS_CA_BUNDLE: '/dev/null' } }, /holds no PEM certificate/u],
    [{ variables: { ...keys, AWS_CONFIG_FILE: '/dev/zero' } }, /\/dev\/zero .* cannot be read/u],
  ];
  for (const [setup, expected] of cases) {
    await assert.rejects(
      resolve(t, setup),
      ({ message }: Error) => expected.test(message) && !message.includes('hush'),
    );
  }
  assert.throws(
    () => parseS3Url('s3://id:hu/sh@bucket/key'),
    ({ message }: Error) => !message.includes('hu/sh'),
  );
  assert.throws(() => parseS3Url('s3://minio:9000/bucket'), /AWS_ENDPOINT_URL/u);
  assert.deepEqual(parseS3Url('s3://b/a:1%20?@#'), { bucket: 'b', key: 'a:1%20?@#' });
});

test("NO_PROXY means what Go's httpproxy documents", () => {
  const environment = {
    https_proxy: 'p',
    NO_PROXY: 'foo.com, .y.com,10.0.0.0/8,1.2.3.4:9000,fd00::/8,9.9.9.9/99',
  };
  const direct = [
    'foo.com',
    'a.foo.com',
    'x.y.com',
    '10.9.8.7',
    '1.2.3.4:9000',
    '[fd00::1]',
    'localhost',
    '127.0.0.2',
    '[::1]',
  ];
  for (const host of [...direct, 'afoo.com', 'y.com', '11.0.0.1', '1.2.3.4', '9.9.9.9']) {
    assert.equal(
      findProxy(new URL(`https://${host}`), environment),
      direct.includes(host) ? undefined : 'p',
      host,
    );
  }
  assert.equal(findProxy(new URL('http://a.com'), environment), undefined);
  assert.equal(findProxy(new URL('https://a.com'), { ...environment, NO_PROXY: '*' }), undefined);
});
