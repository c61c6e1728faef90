import type { Page } from '@playwright/test';
import { type Message, type ResponseBody, decode, encode } from '../../browser/client/src/index.js';

/** Answers a request in place of an authority. `forward` asks the real one; `drop` stays silent. */
export type Strategy = (request: Message, authority: number) => ResponseBody | 'forward' | 'drop';

export const HONEST: Strategy = () => 'forward';

/** A relay between one page and the web node. It holds no key, like the real one. */
export class HostileRelay {
  strategy: Strategy = HONEST;

  /** Everything that the page has sent, across reloads. */
  readonly requests: Message[] = [];

  private readonly genuine = new Map<string, Message>();

  static async intercept(page: Page): Promise<HostileRelay> {
    const relay = new HostileRelay();
    await page.routeWebSocket(/\/relay$/, (browser) => {
      const server = browser.connectToServer();
      server.onMessage((frame) => {
        const [authority, response] = parseFrame(frame);
        relay.genuine.set(`${response.type}/${authority}`, response);
        browser.send(frame);
      });
      browser.onMessage((frame) => {
        const [authority, request] = parseFrame(frame);
        relay.requests.push(request);
        const answer = relay.strategy(request, authority);
        if (answer === 'forward') server.send(frame);
        else if (answer !== 'drop')
          browser.send(toFrame(authority, { ...answer, requestId: request.requestId }));
      });
    });
    return relay;
  }

  /** Returns an authority's latest genuine response of this type, for a replay. */
  recorded<Type extends ResponseBody['type']>(
    type: Type,
    authority: number,
  ): Extract<ResponseBody, { type: Type }> | undefined {
    return this.genuine.get(`${type}/${authority}`) as
      Extract<ResponseBody, { type: Type }> | undefined;
  }
}

function parseFrame(frame: string | Buffer): [authority: number, message: Message] {
  if (typeof frame === 'string') throw new Error('expected a binary frame');
  return [frame.readUInt16LE(0), decode(new Uint8Array(frame.subarray(2)))];
}

function toFrame(authority: number, message: Message): Buffer {
  const index = Buffer.alloc(2);
  index.writeUInt16LE(authority);
  return Buffer.concat([index, encode(message)]);
}
