import * as p from '../../src/protocol/index.js';

type Refusal = Extract<p.ResponseBody, { type: 'error' }>;

export function error(code: p.ErrorCode, detail = 0n, pendingOrder?: p.Order): Refusal {
  return { type: 'error', code, requestTemplateId: 0, detail, pendingOrder };
}

function includes(
  orders: readonly { digest: Uint8Array }[],
  { digest }: { digest: Uint8Array },
): boolean {
  return orders.some((each) => p.equalBytes(each.digest, digest));
}

interface AccountRecord {
  balances: Map<number, bigint>;
  pending?: p.Order;
  /** By sequence number. A thaw also fills the slot before its own, unless an order has used that. */
  sent: p.AnyCertificate[];
  /** Several orders that the previous epoch left undecided. */
  carried?: p.Order[];
  thaw?: p.ThawOrder;
  receipts: Map<bigint, p.Settlement>;
  open?: p.Order;
}

/** An authority as in docs/spec/authority-rules.md, in memory and without anti-entropy. */
export class SimulatedAuthority {
  isPartitioned = false;
  isPruned = false;
  /** Whether it refuses withdrawals, and transfers to new accounts, for lack of capacity. */
  isFull = false;
  private readonly accounts = new Map<string, AccountRecord>();
  /** Whether it is a new member, which cannot serve the certificates of earlier epochs. */
  private lacksEarlierEpochs = false;
  private readonly journal: p.AnyCertificate[] = [];
  private readonly thaws: p.AnyCertificate[] = [];
  private readonly signatures = new Map<string, Uint8Array>();
  private readonly waiting = new Set<() => void>();

  constructor(
    private readonly committee: p.Committee,
    private readonly index: number,
    private readonly key: p.SigningKey,
  ) {}

  /** Starts from the state of the previous epoch, with the orders that any member left pending. */
  import(previous: readonly SimulatedAuthority[], isNew: boolean): void {
    this.lacksEarlierEpochs = isNew;
    this.journal.push(...previous[0]!.journal);
    this.thaws.push(...previous[0]!.thaws);
    for (const [key, { balances, sent, receipts, open }] of previous[0]!.accounts) {
      const orders = previous
        .flatMap((each) => each.openOrders(p.fromHex(key)))
        .filter((order) => order.sequenceNumber === BigInt(sent.length));
      const carried = [...new Map(orders.map((order) => [p.toHex(order.digest), order])).values()];
      const state = {
        balances: new Map(balances),
        sent: [...sent],
        receipts: new Map(receipts),
        open,
      };
      this.accounts.set(key, {
        ...state,
        ...(carried.length > 1 ? { carried } : { pending: carried[0] }),
      });
    }
  }

  account(key: Uint8Array): AccountRecord {
    const record = this.accounts.get(p.toHex(key));
    return record ?? { balances: new Map(), sent: [], receipts: new Map() };
  }

  credit(key: Uint8Array, token: number, amount: bigint): AccountRecord {
    const record = this.account(key);
    record.balances.set(token, (record.balances.get(token) ?? 0n) + amount);
    this.accounts.set(p.toHex(key), record);
    return record;
  }

  handle(request: p.Message, respond: (response: p.ResponseBody) => void): void {
    if (request.type !== 'arrivalRequest') return respond(this.answer(request));
    const finish = (isTimeout: boolean): void => {
      const newest = this.received(request.account)[0]?.position ?? 0n;
      const position = newest >= request.firstPosition ? newest : 0n;
      if (position === 0n && !isTimeout) return;
      this.waiting.delete(wake);
      clearTimeout(timer);
      respond({ type: 'arrivalResponse', position, nextPosition: BigInt(this.journal.length + 1) });
    };
    const wake = (): void => finish(false);
    const timer = setTimeout(() => finish(true), request.waitMillis);
    this.waiting.add(wake);
    wake();
  }

  answer(request: p.Message): p.ResponseBody {
    switch (request.type) {
      case 'transferRequest':
        return this.vote(request.order);
      case 'withdrawalRequest':
        return this.isPartitioned ? error('PARTITIONED') : this.vote(request.order);
      case 'confirmationRequest':
        return this.execute(request.certificate);
      case 'recertifyRequest': {
        const { epoch, order } = request.certificate;
        const isValid = p.verifyCertificate(this.committee.of(epoch)!, request.certificate);
        return isValid && order.kind !== 'thaw' ? this.vote(order, true) : error('BAD_VOTE');
      }
      case 'thawRequest':
        return this.voteForThaw(request.thaw);
      case 'thawReceiptRequest': {
        const { order, votes } = request.acknowledged;
        const valid = votes.filter((each) =>
          p.verifyAcknowledgement(this.committee, order.digest, each),
        );
        if (valid.length < this.committee.quorum) return error('BAD_VOTE');
        const next = BigInt(this.account(order.sender).sent.length);
        if (next <= order.sequenceNumber) return error('MISSING_PREDECESSOR', next);
        if (order.kind !== 'thaw' || p.isMerged(order, order.orders[request.index]!))
          return error('SEQUENCE_ALREADY_USED', next);
        return this.voteFor(order.orders[request.index]!);
      }
      case 'conflictRequest': {
        const { account } = request;
        const { sent, thaw } = this.account(account);
        const nextSequenceNumber = BigInt(sent.length);
        return {
          type: 'conflictResponse',
          account,
          nextSequenceNumber,
          orders: this.openOrders(account),
          thaw,
        };
      }
      case 'accountInfoRequest':
        return this.seal(this.info(request.requestId, request.account));
      case 'syncRequest': {
        if (this.isPruned) return error('HISTORY_UNAVAILABLE');
        const { account, certificatesMax } = request;
        const { sent } = this.account(account);
        const certificates = [...new Set(sent.slice(Number(request.firstSequenceNumber)))].slice(
          0,
          certificatesMax,
        );
        if (certificates.some((each) => this.lacks(each))) return error('HISTORY_UNAVAILABLE');
        return {
          type: 'syncResponse',
          account,
          nextSequenceNumber: BigInt(sent.length),
          certificates,
        };
      }
      case 'historyRequest': {
        const { account, beforePosition } = request;
        const older = (
          request.roles === 'thawed' ? this.thawsTo(account) : this.received(account)
        ).filter(({ position }) => beforePosition === 0n || position < beforePosition);
        if (older[0] && this.lacks(older[0].certificate)) return error('HISTORY_UNAVAILABLE');
        const entries = older
          .slice(0, Math.min(request.certificatesMax, 3))
          .filter(({ certificate }) => !this.lacks(certificate));
        const nextBeforePosition = older.length > entries.length ? entries.at(-1)!.position : 0n;
        return { type: 'historyResponse', account, nextBeforePosition, entries };
      }
      case 'settlement':
        return this.end(request.settlement);
      case 'settlementRequest': {
        const settlement = this.account(request.account).receipts.get(request.sequenceNumber);
        return settlement ? { type: 'settlementResponse', settlement } : error('NOT_ENDED');
      }
      default:
        return error('UNSUPPORTED');
    }
  }

  info(requestId: bigint, account: Uint8Array): p.AccountInfo {
    const { balances, sent, open } = this.account(account);
    return {
      requestId,
      account,
      nextSequenceNumber: BigInt(sent.length),
      pendingOrder: this.openOrders(account)[0],
      balances: this.committee.tokens.map(({ id }) => ({
        token: id,
        balance: balances.get(id) ?? 0n,
        locked: open?.token === id ? open.amount : 0n,
      })),
    };
  }

  seal(info: p.AccountInfo): p.ResponseBody {
    const seal = this.sign('account', p.leafHash(p.encodeAccountInfo(info)));
    return { type: 'accountInfoResponse', info, seal };
  }

  /** Signs a vote without any check, as only a Byzantine authority would on its own. */
  voteFor(order: p.Order | p.ThawOrder): p.ResponseBody & { vote: p.SignedLeaf } {
    const type = order.kind === 'withdrawal' ? 'withdrawalResponse' : 'transferResponse';
    return { type, orderDigest: order.digest, vote: this.sign('vote', order.digest) };
  }

  acknowledge(digest: Uint8Array): p.ResponseBody {
    const acknowledgement = this.sign('ack', p.leafHash(digest));
    return { type: 'confirmationResponse', orderDigest: digest, acknowledgement };
  }

  voteForThaw(thaw: p.ThawOrder): p.ResponseBody {
    if (!p.verifyThaw(this.committee, thaw)) return error('BAD_SIGNATURE');
    const record = this.account(thaw.sender);
    const next = BigInt(record.sent.length);
    if (next > thaw.sequenceNumber) return error('SEQUENCE_ALREADY_USED', next);
    if (record.thaw && !p.equalBytes(record.thaw.digest, thaw.digest)) return error('THAW_PENDING');
    if (record.pending?.sequenceNumber === thaw.sequenceNumber) {
      return error('CONFLICTING_ORDER', 0n, record.pending);
    }
    const required =
      next === thaw.sequenceNumber
        ? [record.sent.at(-1)!.order]
        : this.openOrders(thaw.sender).filter(
            (order) => order.kind === 'transfer' || order === record.pending,
          );
    if (!required.every((order) => includes(thaw.orders, order))) return error('THAW_INCOMPLETE');
    record.thaw = thaw;
    return this.voteFor(thaw);
  }

  vote(order: p.Order, hasOldCertificate = false): p.ResponseBody {
    if (!p.verifyOrder(this.committee, order)) return error('BAD_SIGNATURE');
    if (!this.accounts.has(p.toHex(order.sender))) return error('UNKNOWN_ACCOUNT');
    const record = this.account(order.sender);
    const next = BigInt(record.sent.length);
    if (order.sequenceNumber < next) return error('SEQUENCE_ALREADY_USED', next);
    if (order.sequenceNumber > next) return error('SEQUENCE_TOO_HIGH', next);
    if (record.thaw && !includes(record.thaw.orders, order)) return error('THAW_PENDING');
    if (record.carried && !hasOldCertificate) return error('SEVERAL_CARRIED');
    if (record.pending && !p.equalBytes(record.pending.digest, order.digest)) {
      return error('CONFLICTING_ORDER', 0n, record.pending);
    }
    if (order.kind === 'withdrawal' && record.open) {
      return error('WITHDRAWAL_UNDER_WAY', record.open.sequenceNumber);
    }
    const balance = record.balances.get(order.token) ?? 0n;
    if (balance < order.amount) return error('INSUFFICIENT_BALANCE', balance);
    if (
      this.isFull &&
      !record.pending &&
      (order.kind !== 'transfer' || !this.accounts.has(p.toHex(order.recipient)))
    )
      return error('ACCOUNTS_FULL');
    record.pending = order;
    return this.voteFor(order);
  }

  execute(certificate: p.AnyCertificate): p.ResponseBody {
    const code = p.certificateError(this.committee, certificate);
    if (code !== undefined) return error(code);
    const { order } = certificate;
    const { sent, open } = this.account(order.sender);
    const next = BigInt(sent.length);
    if (order.kind === 'thaw') return this.executeThaw({ ...certificate, order });
    if (order.sequenceNumber > next) return error('MISSING_PREDECESSOR', next);
    // The receipt for an order that a thaw has paid only enters the history.
    const isJournaled = (): boolean =>
      includes(
        this.journal.map((each) => each.order),
        order,
      );
    if (sent[Number(order.sequenceNumber) + 1]?.order.kind === 'thaw' && !isJournaled())
      this.journal.push(certificate);
    if (order.sequenceNumber === next) {
      if (order.kind === 'withdrawal' && open) {
        return error('WITHDRAWAL_UNDER_WAY', open.sequenceNumber);
      }
      const record = this.credit(order.sender, order.token, -order.amount);
      record.sent.push(certificate);
      record.pending = record.carried = undefined;
      if (order.kind === 'withdrawal') record.open = order;
      else this.credit(order.recipient, order.token, order.amount);
      this.journal.push(certificate);
      for (const wake of [...this.waiting]) wake();
    }
    return this.acknowledge(order.digest);
  }

  end(settlement: p.Settlement): p.ResponseBody {
    const record = this.account(settlement.account);
    const order = record.sent[Number(settlement.sequenceNumber)]?.order;
    if (order?.kind !== 'withdrawal')
      return error('MISSING_PREDECESSOR', BigInt(record.sent.length));
    if (!p.verifySettlement(this.committee, order, settlement)) return error('BAD_SIGNATURE');
    const first = record.receipts.get(order.sequenceNumber);
    if (first === undefined) {
      record.receipts.set(order.sequenceNumber, settlement);
      record.open = undefined;
      if (settlement.outcome === 'voided') this.credit(order.sender, order.token, order.amount);
    } else if (p.compareSettlements(first, settlement) !== 0) {
      return error('UNKNOWN_WITHDRAWAL', 1n);
    }
    return this.acknowledge(p.settlementDigest(settlement));
  }

  private executeThaw(certificate: p.Certificate<p.ThawOrder>): p.ResponseBody {
    const { sender, sequenceNumber, orders, digest } = certificate.order;
    const record = this.account(sender);
    const next = BigInt(record.sent.length);
    if (next < sequenceNumber - 1n) return error('MISSING_PREDECESSOR', next);
    if (next <= sequenceNumber) {
      const executed = record.sent.map(({ order }) => order);
      for (const payment of p.paymentsOf(certificate.order)) {
        const paid = orders.find(
          (each) => includes(executed, each) && p.paymentFor(certificate.order, each) === payment,
        );
        const rest = payment.amount - (paid?.amount ?? 0n);
        this.credit(sender, payment.token, -rest);
        this.credit(payment.recipient, payment.token, rest);
      }
      this.thaws.push(certificate);
      while (record.sent.length <= sequenceNumber) record.sent.push(certificate);
      record.pending = record.carried = record.thaw = undefined;
    }
    return this.acknowledge(digest);
  }

  private openOrders(account: Uint8Array): p.Order[] {
    const { pending, carried = [] } = this.account(account);
    return pending ? [pending, ...carried] : carried;
  }

  private lacks({ epoch }: p.AnyCertificate): boolean {
    return this.lacksEarlierEpochs && epoch < this.committee.epoch;
  }

  private thawsTo(account: Uint8Array): p.PositionedCertificate[] {
    return this.thaws
      .map((certificate, index) => ({ certificate, position: BigInt(index + 1) }))
      .filter(({ certificate }) =>
        p
          .ordersOf(certificate)
          .some((order) => order.kind === 'transfer' && p.equalBytes(order.recipient, account)),
      )
      .reverse();
  }

  private received(account: Uint8Array): p.PositionedCertificate[] {
    return this.journal
      .map((certificate, index) => ({ certificate, position: BigInt(index + 1) }))
      .filter(({ certificate: { order } }) => {
        return order.kind === 'transfer' && p.equalBytes(order.recipient, account);
      })
      .reverse();
  }

  /** Signs a batch of one leaf. */
  private sign(domain: p.Domain, leaf: Uint8Array): p.SignedLeaf {
    const message = this.committee.signedMessage(domain, p.concatBytes(Uint8Array.of(1, 0), leaf));
    const rootSignature = this.signatures.get(p.toHex(message)) ?? this.key.sign(message);
    this.signatures.set(p.toHex(message), rootSignature);
    const path = new Uint8Array();
    return { authority: this.index, leafIndex: 0, leafCount: 1, rootSignature, path };
  }
}

/** A gateway that ends each withdrawal once. */
export class SimulatedGateway {
  readonly receipts = new Map<string, p.Settlement>();

  constructor(
    public committee: p.Committee,
    private readonly key: p.SigningKey,
  ) {}

  answer(request: p.Message): p.ResponseBody {
    if (
      request.type !== 'confirmationRequest' &&
      request.type !== 'voidRequest' &&
      request.type !== 'payoutRequest'
    ) {
      return error('UNSUPPORTED');
    }
    const { epoch, order } = request.certificate;
    if (
      order.kind !== 'withdrawal' ||
      !p.verifyCertificate(this.committee.of(epoch)!, request.certificate)
    ) {
      return error('BAD_VOTE');
    }
    let settlement = this.receipts.get(p.toHex(order.digest));
    if (settlement === undefined) {
      const isExpired = order.expiryMicros < BigInt(Date.now()) * 1_000n;
      const isVoid = request.type === 'voidRequest';
      if (isExpired && !isVoid) return error('WITHDRAWAL_EXPIRED', order.expiryMicros);
      const message = this.committee.signedMessage('void', order.digest);
      if (isVoid && !isExpired && !p.verify(order.sender, message, request.signature)) {
        return error('BAD_SIGNATURE');
      }
      const hasDetails = request.type === 'payoutRequest' && request.sealedDetails.some(Boolean);
      const lacksDetails = p.isPayoutCommitment(order.externalRecipient) && !hasDetails;
      settlement = this.sign(order, isVoid || lacksDetails ? 'voided' : 'settled');
      this.receipts.set(p.toHex(order.digest), settlement);
    }
    return { type: 'settlementResponse', settlement };
  }

  sign(order: p.Order, outcome: p.Settlement['outcome']): p.Settlement {
    const unsigned = {
      epoch: this.committee.genesis.epoch,
      gateway: 0,
      outcome,
      orderDigest: order.digest,
      account: order.sender,
      sequenceNumber: order.sequenceNumber,
      timestampMicros: 1n,
      signature: new Uint8Array(64),
    };
    const body = p.encodeSettlement(unsigned).subarray(0, -64);
    return { ...unsigned, signature: this.key.sign(this.committee.signedMessage('settle', body)) };
  }
}
