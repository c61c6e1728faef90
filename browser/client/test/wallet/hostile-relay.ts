import * as p from '../../src/index.js';
import { error } from './simulated-authority.js';
import { type Exchange, type World } from './world.js';

/**
 * Returns a relay that mistreats the given share of requests, and that also holds the key of one
 * Byzantine authority.
 *
 * @param bait orders that were never paid, for which it forges certificates
 */
export function hostileRelay(
  world: World,
  share: number,
  byzantine: number,
  bait: readonly p.Order[],
): (exchange: Exchange) => void {
  const authority = world.authorities[byzantine]!;
  const recorded: { bytes: Uint8Array; type: string }[] = [];
  const pick = <T>(items: readonly T[]): T | undefined => items[world.below(items.length)];

  const forgedCertificates = (): p.Certificate[] =>
    bait.map((order) => {
      const { vote } = authority.voteFor(order);
      const voters = pick([[byzantine], [byzantine, byzantine, byzantine], [0, 1, 2]])!;
      const votes = voters.map((index) => ({ ...vote, authority: index }));
      return p.buildCertificate(world.committee, order, votes);
    });

  /** The best lie that the Byzantine key allows. */
  const lie = (request: p.Message): p.ResponseBody => {
    const certificates = world.below(2) === 0 ? [] : forgedCertificates();
    switch (request.type) {
      case 'transferRequest':
      case 'withdrawalRequest':
        return authority.voteFor(request.order);
      case 'confirmationRequest':
        return authority.acknowledge(request.certificate.order.digest);
      case 'accountInfoRequest':
        return authority.seal({
          requestId: request.requestId,
          account: request.account,
          nextSequenceNumber: pick([0n, 1n, 2n, 2n ** 62n])!,
          balances: [{ token: 1, balance: pick([0n, 10n ** 9n])!, locked: pick([0n, 1n])! }],
          pendingOrder: pick([undefined, ...bait, ...world.released(request.account)]),
        });
      case 'syncRequest':
        return { ...request, type: 'syncResponse', nextSequenceNumber: 0n, certificates };
      case 'historyRequest': {
        const entries = certificates.map((certificate, i) => ({
          certificate,
          position: BigInt(1_000 - i),
        }));
        const nextBeforePosition = pick([0n, 1n])!;
        return { type: 'historyResponse', account: request.account, nextBeforePosition, entries };
      }
      case 'arrivalRequest':
        return { type: 'arrivalResponse', position: 1n, nextPosition: 2n ** 62n };
      default:
        return error('UNKNOWN_WITHDRAWAL', 1n);
    }
  };

  return ({ node, request, forward, reply }) => {
    const { requestId, type } = request;
    const honest = (response: p.ResponseBody): void => {
      recorded.push({ bytes: p.encode({ ...response, requestId }), type });
      reply(response);
    };
    const anyError = (): void => reply(error(pick(p.ERROR_CODES)!, BigInt(world.below(5) - 1)));
    const faults: (() => void)[] = [
      () => undefined,
      () => forward(() => undefined),
      () => [honest, honest].forEach(forward),
      () => void setTimeout(() => forward(honest), world.below(20_000)),
      anyError,
      () => forward(anyError),
      () => reply(lie(request)),
      () => {
        const old = pick(recorded.filter((each) => each.type === type));
        if (old === undefined) return;
        const bytes = old.bytes.slice();
        new DataView(bytes.buffer).setBigInt64(8, requestId, true);
        reply(bytes);
      },
      () =>
        forward((response) => {
          const bytes = p.encode({ ...response, requestId });
          bytes[world.below(bytes.length)]! ^= 1 << world.below(8);
          reply(bytes);
        }),
    ];
    if (node === byzantine && world.below(2) === 0) reply(lie(request));
    else if (world.random() < share) pick(faults)!();
    else if (world.random() < share / 50) world.restartRelay();
    else forward(honest);
  };
}
