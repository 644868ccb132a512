import { AccountReader } from '../../actions/access/accounts.js';
import { willBeAdmin } from '../../actions/access/auth-plans.js';
import { rootName } from '../../actions/access/rights.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import type { UserCredentials } from '../../etcd/connect/options.js';
import { askPassword } from '../shared/ask-password.js';
import type { CommandIo, Invocation } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import {
  createActionCommand,
  createBypassFlag,
  planAndRunChange,
  runChange,
  showResult,
} from './run-action.js';

export const authCommand = createActionCommand(
  {
    name: 'auth',
    summary: 'show, enable or disable authentication',
    description:
      'Before it enables authentication, etcdscope checks that you and the API server of Kubernetes can still log in. It also lists the users with their keys, and the recently written prefixes that no role covers.',
    flags: [createBypassFlag('enable')],
    examples: {
      'etcdscope auth status': 'show whether etcd requires a login',
      'etcdscope auth enable --user root --dry-run':
        "check root's password, and show who would be locked out",
      'etcdscope auth disable --user root': 'let every client use every key again',
    },
  },
  {
    status: {
      operands: '',
      summary: 'show whether authentication is on; needs no login',
      isListing: true,
      run: showStatus,
    },
    enable: {
      operands: '',
      summary: 'enable authentication, after checking that you can still log in',
      run: enable,
    },
    disable: {
      operands: '',
      summary: 'disable authentication',
      run: (invocation) => runChange({ kind: 'disable-auth' }, invocation),
    },
  },
);

function showStatus(invocation: Invocation): Promise<number> {
  const { signal } = invocation.io;
  const read = async ({ auth }: EtcdClient) => {
    const { isEnabled, login } = await new AccountReader(auth, signal).readState();
    const user =
      isEnabled && login !== undefined ? `; this connection names the user ${safeText(login.name)}` : '';
    return {
      json: () => ({ enabled: isEnabled }),
      text: () => `authentication is ${isEnabled ? 'on' : 'off'}${user}\n`,
    };
  };
  return showResult(invocation, read, async (printer, { auth }) =>
    printer.authStatus(await auth.status({ signal })),
  );
}

function enable(invocation: Invocation): Promise<number> {
  return withClient(invocation, async (client, target) => {
    const proof = target.options.user ?? (await askForProof(client, invocation.io));
    return planAndRunChange({ kind: 'enable-auth', proof }, client, target, invocation);
  });
}

/** Asks for root's password on a terminal, unless the client certificate is the operator's login. */
async function askForProof({ auth }: EtcdClient, io: CommandIo): Promise<UserCredentials | undefined> {
  if (io.stdin.isTTY !== true) {
    return undefined;
  }
  const accounts = new AccountReader(auth, io.signal);
  const { isEnabled, login } = await accounts.readState();
  const isNeedless =
    isEnabled ||
    (await accounts.findUser(rootName)) === undefined ||
    (login !== undefined && (await willBeAdmin(login.name, { accounts })));
  const question = 'Password of root, to check that you can log in afterwards: ';
  return isNeedless ? undefined : { name: rootName, password: await askPassword(rootName, io, question) };
}
