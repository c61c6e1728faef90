import * as p from '../../src/index.js';
import { error } from './simulated-authority.js';
import type { World } from './world.js';

/** Makes the relay serve an account only after a proof. Returns a function that restarts it. */
export function makePrivate(
  world: World,
  isLost: (request: p.Message) => boolean = () => false,
): () => void {
  const proven = new Set<string>();
  let challenge = p.randomBytes(32);
  const isValid = ({
    account,
    readKey,
    grant,
    signature,
  }: p.MessageOf<'proofRequest'>): boolean => {
    const body = p.concatBytes(challenge, account, p.utf8ToBytes('http://relay'));
    return (
      p.verify(account, world.genesis.signedMessage('read key', readKey), grant) &&
      p.verify(readKey, world.genesis.signedMessage('read', body), signature)
    );
  };
  world.intercept = ({ request, forward, reply }) => {
    if (isLost(request)) return;
    if (request.type === 'challengeRequest') return reply({ type: 'challengeResponse', challenge });
    if (request.type === 'proofRequest') {
      if (!isValid(request)) return reply(error('BAD_SIGNATURE'));
      proven.add(p.toHex(request.account));
      return reply({ type: 'proofResponse' });
    }
    if ('account' in request && !proven.has(p.toHex(request.account))) {
      return reply(error('UNSUPPORTED', p.WITHHELD));
    }
    const order =
      'certificate' in request
        ? request.certificate.order
        : 'order' in request
          ? request.order
          : undefined;
    const isStranger = order !== undefined && !proven.has(p.toHex(order.sender));
    forward((response) => {
      const isPersonal =
        response.type === 'error' && !['WRONG_EPOCH', 'NOT_VOTING'].includes(response.code);
      reply(isStranger && isPersonal ? error(response.code, p.WITHHELD) : response);
    });
  };
  return () => {
    proven.clear();
    challenge = p.randomBytes(32);
    world.restartRelay();
  };
}
