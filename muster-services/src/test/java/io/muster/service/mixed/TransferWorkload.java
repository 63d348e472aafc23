package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.Services;
import io.muster.service.entity.DeadLetterException;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Transfers between entities. Each accepted one is debited once and credited once, so the sum stays the same. */
final class TransferWorkload implements Workload {
    private static final List<String> ACCOUNTS = List.of("a", "b", "c", "d", "e");
    private static final long OPENING = 100;

    /** How the credit reaches the other account. */
    enum Route {
        TELL,
        DELAYED_TELL,
        CALL
    }

    record Transfer(String id, String from, String to, long amount, Route route) {}

    record Book(long balance, List<String> entries) {}

    interface Account {
        @Rpc(persisted = true)
        boolean send(Transfer transfer);

        @Rpc(persisted = true)
        void credit(Transfer transfer);

        @Rpc(persisted = true)
        void dissolve();

        @Rpc
        Book book();
    }

    private record SavedAccount(EntityContext self, Services services) implements Account {
        @Override
        public boolean send(Transfer transfer) {
            if (book().balance() < transfer.amount()) {
                return false;
            }
            enter("-" + transfer.id(), -transfer.amount());
            EntityRef<Account> other = accounts(services).ref(transfer.to());
            switch (transfer.route()) {
                case TELL -> other.tell(account -> account.credit(transfer));
                case DELAYED_TELL -> other.after(Duration.ofSeconds(1)).tell(account -> account.credit(transfer));
                case CALL -> other.client().credit(transfer);
            }
            return true;
        }

        @Override
        public void credit(Transfer transfer) {
            enter("+" + transfer.id(), transfer.amount());
        }

        private void enter(String entry, long amount) {
            Book book = book();
            self.save(new Book(
                    book.balance() + amount,
                    Stream.concat(book.entries().stream(), Stream.of(entry)).toList()));
        }

        @Override
        public void dissolve() {
            self.clear();
        }

        @Override
        public Book book() {
            return self.state(Book.class).orElse(new Book(OPENING, List.of()));
        }
    }

    private final Keys keys;
    private final Tally tally;
    private final List<Transfer> transfers = new ArrayList<>();
    private final Map<String, List<Boolean>> replies = new TreeMap<>();

    // The transfers before the recovery, by id.
    private final Map<String, Transfer> earlier = new TreeMap<>();
    private Recovery recovery = Recovery.NONE;

    TransferWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    private static Entities<Account> accounts(Services services) {
        return services.entities().of(Account.class);
    }

    @Override
    public List<String> outcomes() {
        return List.of(
                "transfer: TELL", "transfer: DELAYED_TELL", "transfer: CALL", "transfer: declined", "transfer: cycle");
    }

    @Override
    public void install(Services services) {
        services.entities()
                .register(
                        EntityType.<Account>builder("account", Account.class, self -> new SavedAccount(self, services))
                                .build());
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        int from = random.nextInt(ACCOUNTS.size());
        int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
        Route route = Route.values()[random.nextInt(Route.values().length)];
        Transfer transfer = new Transfer(id, ACCOUNTS.get(from), ACCOUNTS.get(to), random.nextLong(1, 80), route);
        Request forth = request(transfer);
        return route != Route.CALL || random.nextBoolean()
                ? forth
                : together(
                        forth,
                        request(new Transfer(
                                id + "-back", transfer.to(), transfer.from(), random.nextLong(1, 80), route)));
    }

    /** Sends two requests at once, because single transfers are too rare to cross. */
    private static Request together(Request one, Request other) {
        return services -> {
            Host host = services.node().host();
            CompletableFuture<Boolean> sent = new CompletableFuture<>();
            host.start("crossing-client", () -> {
                try {
                    other.send(services);
                    sent.complete(true);
                } catch (Exception e) {
                    sent.completeExceptionally(e);
                }
            });
            one.send(services);
            assertTrue(Waits.done(host, sent, Duration.ofMinutes(5)), "the crossing request has not returned");
            Waits.result(sent);
        };
    }

    private Request request(Transfer transfer) {
        transfers.add(transfer);
        return services -> {
            boolean accepted = send(services, transfer);
            replies.computeIfAbsent(transfer.id(), _ -> new ArrayList<>()).add(accepted);
        };
    }

    /** Crossing calls make one transfer a dead letter, which the client requeues as an operator would. */
    private boolean send(Services services, Transfer transfer) {
        EntityRef<Account> from = accounts(services).ref(transfer.from()).key(keys.of(transfer.id()));
        while (true) {
            try {
                return from.call(account -> account.send(transfer));
            } catch (DeadLetterException e) {
                if (!e.getMessage().contains("a cycle of calls")) {
                    throw e;
                }
                tally.count("transfer: cycle");
                services.entities().requeue(e.messageId());
            }
        }
    }

    @Override
    public void recovered(Recovery kind, Instant time) {
        recovery = kind;
        transfers.forEach(transfer -> earlier.put(transfer.id(), transfer));
        transfers.clear();
    }

    @Override
    public boolean idle(Services services) {
        if (recovery != Recovery.NONE) {
            // The clients of the earlier transfers no longer requeue them.
            services.entities().messages(StoredMessage.State.DEAD, "", 10).stream()
                    .filter(dead -> dead.toString().contains("a cycle of calls"))
                    .forEach(dead -> services.entities().requeue(dead.messageId()));
        }
        // No inbox shows a tell that is on its way between two shards, but the entries and the sum lack it.
        return Stream.of(StoredMessage.State.DELAYED, StoredMessage.State.QUEUED, StoredMessage.State.RETRYING)
                        .allMatch(state ->
                                services.entities().messages(state, "", 1).isEmpty())
                && (recovery == Recovery.FORCED
                        ? entries(services)
                                .containsAll(transfers.stream()
                                        .filter(this::accepted)
                                        .map(transfer -> "+" + transfer.id())
                                        .toList())
                        : sum(services) >= OPENING * ACCOUNTS.size());
    }

    private static List<String> entries(Services services) {
        return ACCOUNTS.stream()
                .flatMap(id -> accounts(services).get(id).book().entries().stream())
                .toList();
    }

    private static long sum(Services services) {
        return ACCOUNTS.stream()
                .mapToLong(id -> accounts(services).get(id).book().balance())
                .sum();
    }

    @Override
    public void verify(Services services) {
        ACCOUNTS.forEach(id -> verify(id, accounts(services).get(id).book()));
        assertEquals(List.of(), services.entities().messages(StoredMessage.State.DEAD, "", 10), "dead letters");
        if (recovery != Recovery.FORCED) {
            assertEquals(OPENING * ACCOUNTS.size(), sum(services), "the sum of the balances");
            List<String> entries = entries(services);
            for (String id : earlier.keySet()) {
                int debits = Collections.frequency(entries, "-" + id);
                assertTrue(debits <= 1, id + " is debited " + debits + " times");
                assertEquals(debits, Collections.frequency(entries, "+" + id), "the credits of " + id);
            }
        }
        for (Transfer transfer : transfers) {
            assertEquals(1, replies.get(transfer.id()).stream().distinct().count(), "the replies to " + transfer);
            tally.count("transfer: " + (accepted(transfer) ? transfer.route() : "declined"));
        }
    }

    private void verify(String account, Book book) {
        long balance = OPENING;
        List<String> entries = new ArrayList<>();
        for (String entry : book.entries()) {
            Transfer old = earlier.get(entry.substring(1));
            if (old != null) {
                balance += entry.startsWith("+") ? old.amount() : -old.amount();
                entries.add(entry);
            }
        }
        for (Transfer transfer : transfers) {
            if (accepted(transfer) && transfer.from().equals(account)) {
                balance -= transfer.amount();
                entries.add("-" + transfer.id());
            } else if (accepted(transfer) && transfer.to().equals(account)) {
                balance += transfer.amount();
                entries.add("+" + transfer.id());
            }
        }
        assertEquals(
                entries.stream().sorted().toList(),
                book.entries().stream().sorted().toList(),
                "the entries of account " + account);
        assertEquals(balance, book.balance(), "the balance of account " + account);
    }

    private boolean accepted(Transfer transfer) {
        return replies.get(transfer.id()).getLast();
    }

    @Override
    public void retire(Services services) {
        ACCOUNTS.forEach(id -> accounts(services).get(id).dissolve());
    }

    @Override
    public void verifyGone(Services services) {
        ACCOUNTS.forEach(
                id -> assertEquals(List.of(), accounts(services).get(id).book().entries(), "account " + id));
    }
}
