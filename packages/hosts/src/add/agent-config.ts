import { isDeepStrictEqual } from 'node:util';
import { formatAddress, type ProxySettings, parseAddress, ShoalError } from '@shoal/common';
import { type Document, isMap, parseDocument } from 'yaml';

/** The file that the agent's unit reads. */
export const configPath = '/etc/shoal/agent.yaml';

/** The controller has the usual port on its own host. */
const gossipBesideController = '0.0.0.0:9895';

/** What an agent needs in order to join. */
export interface JoinSettings {
  readonly name: string;
  readonly site: string;
  readonly controller: string;
  /** Undefined: it has an identity already. */
  readonly token: string | undefined;
  readonly isControllerHost: boolean;
  /** Behind NAT: the IP address to announce. */
  readonly publicAddress?: string | undefined;
}

/** A host's agent.yaml. Changes keep the operator's other settings and comments. */
export class AgentConfig {
  readonly #document: Document;

  /** @throws ShoalError `host-setup-failed` unless the text is empty or a YAML mapping */
  constructor(text: string) {
    const document: Document = parseDocument(text);
    const [error] = document.errors;
    const isEmpty = error === undefined && document.toJS() === null;
    if (error !== undefined || !(isEmpty || isMap(document.contents))) {
      // The parser's message quotes the file, which may hold a token.
      const line = error?.linePos?.[0].line ?? 1;
      throw new ShoalError('host-setup-failed', `${configPath} is invalid in line ${line}`, {
        hint: 'Correct or delete the file, then add the host again.',
      });
    }
    if (isEmpty) document.contents = document.createNode({});
    this.#document = document;
  }

  get dataDir(): string {
    return String(this.#document.get('dataDir') ?? '/var/lib/shoal/agent');
  }

  get hasCluster(): boolean {
    return this.#document.hasIn(['cluster', 'controller']);
  }

  /** Replaces the setting `proxy`. Returns the file's new text, or undefined if it had this setting. */
  setProxy(proxy: ProxySettings): string | undefined {
    if (isDeepStrictEqual(this.#document.toJS().proxy, proxy)) return undefined;
    this.#document.set('proxy', this.#document.createNode(proxy));
    return this.#document.toString({ lineWidth: 0 });
  }

  /** The file's text with these settings. */
  with({ name, site, controller, token, isControllerHost, publicAddress }: JoinSettings): string {
    const document = this.#document.clone();
    const set = (section: string, key: string, value: string): void => {
      if (!isMap(document.get(section))) document.set(section, document.createNode({}));
      document.setIn([section, key], value);
    };
    set('node', 'name', name);
    set('node', 'site', site);
    document.delete('cluster');
    set('cluster', 'controller', controller);
    if (token !== undefined) set('cluster', 'token', token);
    if (isControllerHost && !document.hasIn(['gossip', 'listen']))
      set('gossip', 'listen', gossipBesideController);
    if (publicAddress !== undefined && !document.hasIn(['gossip', 'advertise'])) {
      const { port } = parseAddress(String(document.getIn(['gossip', 'listen']) ?? publicAddress), 9896);
      set('gossip', 'advertise', formatAddress({ host: publicAddress, port }));
    }
    return document.toString({ lineWidth: 0 });
  }
}
