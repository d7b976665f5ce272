// A payment provider that takes no money, and forgets everything at a restart.

interface Bill { buyer?: string; total: number; currency: string }
interface Payment extends Bill { id: string }

const payments = new Map<string, Payment>();

/** Returns a hold's payment, unless there is none or it was refunded. */
export async function paymentOf(hold: string): Promise<Payment | undefined> {
  return payments.get(hold);
}

/** Takes a hold's money, and returns the payment. A repeated call finds the payment, unless it was refunded. */
export async function charge(hold: string, { buyer, total, currency }: Bill): Promise<Payment> {
  const payment = payments.get(hold) ?? { id: `pay-${crypto.randomUUID()}`, buyer, total, currency };
  if (!payments.has(hold)) console.log(`charged ${total} ${currency}: ${payment.id}`);
  payments.set(hold, payment);
  return payment;
}

export async function refund(hold: string): Promise<void> {
  console.log(`refunded ${payments.get(hold)?.id}`);
  payments.delete(hold);
}
