package io.muster.runtimes.orders;

import io.muster.service.entity.Entities;
import io.muster.service.job.Jobs;
import io.muster.service.queue.Queues;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.time.Duration;

/** Serves the operations that the suite calls. A failure is an answer. */
@RequestScoped
@Path("/shop/{operation}/{argument}")
public class OrdersResource {
    private static final Duration TIMEOUT = Duration.ofSeconds(50);

    @Inject
    Orders orders;

    @Inject
    Pauses pauses;

    @Inject
    Workflows workflows;

    @Inject
    Jobs jobs;

    @Inject
    Entities<Wallet> wallets;

    @Inject
    Seats seats;

    @Inject
    Ledger ledger;

    @Inject
    Queues queues;

    @GET
    @Produces("text/plain")
    public String call(@PathParam("operation") String operation, @PathParam("argument") String argument) {
        try {
            return String.valueOf(run(operation, argument));
        } catch (Exception e) {
            return "failed: " + e;
        }
    }

    private Object run(String operation, String id) throws Exception {
        return switch (operation) {
            case "place" -> orders.place(id);
            case "arm" -> pauses.arm(id);
            case "reached" -> pauses.reached(id);
            case "state" ->
                workflows
                        .handle(Checkout.class, id)
                        .find()
                        .map(info -> (info.state() + " " + info.failure()).strip())
                        .orElse("absent");
            case "refund" -> jobs.enqueue(Payments::refund, id).join(TIMEOUT);
            case "linger" -> jobs.enqueue(Payments::linger, id).join(TIMEOUT);
            case "tell" -> wallets.ref(id).tell(wallet -> wallet.deposit(id));
            case "deposit" -> wallets.get(id).deposit("second " + id);
            case "buy" -> buy(new Sale(id.split("@", -1)[0], id.split("@", -1)[1]));
            case "buyers" -> seats.buyers();
            case "pause" -> {
                queues.pause(id);
                yield id;
            }
            case "resume" -> {
                queues.resume(id);
                yield id;
            }
            default -> throw new IllegalArgumentException(operation);
        };
    }

    private boolean buy(Sale sale) {
        if (!seats.hold(sale.seat(), sale.order())) {
            return false;
        }
        pauses.hold("held", sale.order());
        ledger.record(sale);
        return true;
    }
}
