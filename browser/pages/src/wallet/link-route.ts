import {
  type Code,
  type Committee,
  InputError,
  SigningKey,
  equalBytes,
  parseCode,
} from '@meshpay/client';
import { parseCorrection } from '../common/correction.js';
import { HOME, type LinkProblem, type Route } from './navigation.js';

/** Returns the screen for a scanned, pasted or opened link. No link leads past a confirmation. */
export function routeOfLink(text: string, committee: Committee, ownAccount: Uint8Array): Route {
  const correction = parseCorrection(text, committee);
  if (correction) {
    return equalBytes(correction.address, ownAccount)
      ? { screen: 'correction', correction }
      : badLink('otherWallet');
  }
  let link: Code;
  try {
    link = parseCode(text, committee);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return badLink(error.code === 'unknownToken' ? 'unknownToken' : 'unreadable');
  }
  switch (link.kind) {
    case 'request':
      if (equalBytes(link.request.payee, ownAccount)) return badLink('ownAddress');
      return { screen: 'confirm', payment: link.request };
    case 'address':
      if (equalBytes(link.address, ownAccount)) return badLink('ownAddress');
      return { screen: 'amount', payee: link.address };
    case 'voucher': {
      const voucher = SigningKey.fromSeed(link.seed);
      if (equalBytes(voucher.publicKey, ownAccount)) return badLink('ownAddress');
      return { screen: 'voucher', voucher };
    }
    case 'watch':
    case 'login':
      return badLink('forStaff');
    case 'order':
      return badLink('forTill');
    case 'card':
    case 'restore':
      // The page has taken every card, and the wallet gate every recovery card.
      return HOME;
  }
}

function badLink(problem: LinkProblem): Route {
  return { screen: 'badLink', problem };
}
