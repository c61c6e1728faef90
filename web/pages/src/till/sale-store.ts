import { type Account, PaymentRequest, toHex } from '@meshpay/client';
import { keyValues } from '../common/index.js';
import type { Sale } from './ledger.js';

type SaleRecord = Omit<Sale, 'request'> & { readonly request: string };

/**
 * A stall's sales on this device. Whether a sale is paid is never stored: it follows from the
 * verified certificates. Closed sales are kept, because their codes can still be paid.
 */
export class SaleStore {
  private readonly prefix: string;

  constructor(private readonly stall: Account) {
    this.prefix = `till/sales/${toHex(stall.committee.genesis.id)}/${stall.address}/`;
  }

  async list(): Promise<Sale[]> {
    return (await keyValues.entries(this.prefix)).map(([, value]) => {
      const record = value as SaleRecord;
      return { ...record, request: PaymentRequest.parse(record.request, this.stall.committee) };
    });
  }

  async save(sale: Sale): Promise<void> {
    const record: SaleRecord = { ...sale, request: sale.request.toString() };
    await keyValues.put(this.prefix + sale.request.orderId, record);
  }
}
