package io.muster.bench.compare;

import java.util.ArrayList;
import java.util.List;

/** A mutable value with a list of mutable values. */
final class Order {
    private static final int LINES = 3;

    String customer = "";
    List<Line> lines = new ArrayList<>();

    static final class Line {
        String article = "";
        long cents;
    }

    static Order of(int number) {
        Order order = new Order();
        order.customer = "the customer of the order with number " + number;
        for (int i = 0; i < LINES; i++) {
            Line line = new Line();
            line.article = "article " + (number + i);
            order.lines.add(line);
        }
        return order;
    }

    long total() {
        long total = 0;
        for (Line line : lines) {
            total += line.cents;
        }
        return total;
    }

    Payment book(Payment payment) {
        lines.get((int) (payment.cents() % LINES)).cents += payment.cents();
        return new Payment(payment.account(), total(), payment.reference(), payment.text());
    }
}
