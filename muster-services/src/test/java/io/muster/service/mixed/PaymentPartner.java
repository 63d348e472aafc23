package io.muster.service.mixed;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** An outside system that honors idempotency keys, is sometimes down, and sometimes loses an answer. */
final class PaymentPartner {
    static final List<String> OUTCOMES =
            List.of("partner: down", "partner: answer lost", "partner: key repeated", "partner: refunded");

    private static final int MISHAPS_MAX = 4;

    private enum Call {
        CHARGE,
        REFUND,
        SHIP
    }

    private enum Mishap {
        DOWN,
        ANSWER_LOST
    }

    private record Charge(String order, boolean refunded) {}

    private final Tally tally;
    /** By their idempotency keys, which are also their receipts. */
    private final Map<String, Charge> charges = new TreeMap<>();
    /** What the next calls for an order meet. The mishaps run out, so that enough retries complete each order. */
    private final Map<String, Queue<Mishap>> mishaps = new TreeMap<>();

    PaymentPartner(Tally tally) {
        this.tally = tally;
    }

    /** Draws the mishaps of an order. */
    void expect(String order, SplittableRandom random) {
        for (Call call : Call.values()) {
            Queue<Mishap> planned = new ArrayDeque<>();
            for (int left = random.nextBoolean() ? 0 : 1 + random.nextInt(MISHAPS_MAX); left > 0; left--) {
                planned.add(random.nextInt(3) == 0 ? Mishap.DOWN : Mishap.ANSWER_LOST);
            }
            mishaps.put(call + order, planned);
        }
    }

    /** Charges once for each key, and returns the receipt. A key stays used after a refund. */
    String charge(String order, String key) throws IOException {
        serve(Call.CHARGE, order, () -> {
            if (charges.putIfAbsent(key, new Charge(order, false)) != null) {
                tally.count("partner: key repeated");
            }
        });
        return key;
    }

    void refund(String order, String receipt) throws IOException {
        serve(Call.REFUND, order, () -> {
            charges.put(receipt, new Charge(order, true));
            tally.count("partner: refunded");
        });
    }

    void ship(String order) throws IOException {
        serve(Call.SHIP, order, () -> {});
    }

    private void serve(Call call, String order, Runnable effect) throws IOException {
        Mishap mishap = mishaps.get(call + order).poll();
        if (mishap != Mishap.DOWN) {
            effect.run();
        }
        if (mishap != null) {
            tally.count(mishap == Mishap.DOWN ? "partner: down" : "partner: answer lost");
            throw new IOException("the partner has not answered");
        }
    }

    /** Returns the keys of an order's charges that were not refunded. */
    List<String> standingCharges(String order) {
        return charges.keySet().stream()
                .filter(key -> charges.get(key).equals(new Charge(order, false)))
                .toList();
    }
}
