package io.muster.cli;

import io.muster.ApplyContext;
import io.muster.LargeMap;
import io.muster.Sensitive;
import io.muster.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A state machine with data to look at. A command adds as many customers as its amount says. */
public final class Customers implements StateMachine<TestNode.Add, Long> {
    private final Map<String, Customer> customers = new LargeMap<>();
    private final List<String> plans = new ArrayList<>();
    private long total;

    @Sensitive
    String apiKey = "";

    public record Customer(
            String plan, long quota, @Sensitive String card) {}

    @Override
    public Long apply(TestNode.Add command, ApplyContext context) {
        for (long end = total + command.amount(); total < end; total++) {
            customers.put("customer-" + total, new Customer(command.item(), total, "secret-card"));
        }
        plans.add(command.item());
        apiKey = "secret-key";
        return total;
    }
}
