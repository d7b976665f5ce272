import { ParterreError } from '@parterre/client';
import { buyerOf, event, parterre } from '../../../server/parterre';
import { charge, paymentOf, refund } from '../../../server/payments';

const refuse = (detail: string, status = 409) => Response.json({ detail }, { status });

export async function POST(request: Request) {
  const { hold, total } = await request.json() as { hold: string; total: number };
  let payment: string | undefined;
  try {
    // A paid hold is not read again: it may have expired, and retake then gets its places back.
    const bill = await paymentOf(hold) ?? await parterre.getHold(event, hold, { consistency: 'strong' });
    if (bill.buyer !== buyerOf(request)) return refuse('These places are held for another buyer.', 403);
    if (bill.total !== total) return refuse('Your choice has changed. Please look at it again.');
    payment = (await charge(hold, bill)).id;
    const paid = { hold, reference: payment, expected_total: total, if_expired: 'retake' } as const;
    const order = await parterre.confirmHold(event, paid, { idempotencyKey: payment });
    return order.state === 'cancelled' ? refuse('This order was cancelled.') : Response.json(order);
  } catch (error) {
    if (!(error instanceof ParterreError)) throw error;
    // The order may exist. A second press finds the same payment, and with it the order.
    if (!error.refused) return refuse('That took too long. Please press Pay again: you are charged only once.', 503);
    if (payment) await refund(hold);
    return refuse('Sorry, these places are gone, and you have paid nothing. Please choose again.');
  }
}
