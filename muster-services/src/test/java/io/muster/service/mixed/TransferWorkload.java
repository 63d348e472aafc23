package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.StoredMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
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

    TransferWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    private static Entities<Account> accounts(Services services) {
        return services.entities().of(Account.class);
    }

    @Override
    public List<String> outcomes() {
        return List.of("transfer: TELL", "transfer: DELAYED_TELL", "transfer: CALL", "transfer: declined");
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
        // Calls go in one direction only, because entities that call each other wait for each other.
        Route route = Route.values()[random.nextInt(from < to ? 3 : 2)];
        Transfer transfer = new Transfer(id, ACCOUNTS.get(from), ACCOUNTS.get(to), random.nextLong(1, 80), route);
        transfers.add(transfer);
        return services -> {
            boolean accepted =
                    accounts(services).ref(transfer.from()).key(keys.of(id)).call(account -> account.send(transfer));
            replies.computeIfAbsent(id, unused -> new ArrayList<>()).add(accepted);
        };
    }

    @Override
    public boolean idle(Services services) {
        // No inbox shows a tell that is on its way between two shards, but the sum lacks it.
        return Stream.of(StoredMessage.State.DELAYED, StoredMessage.State.QUEUED, StoredMessage.State.RETRYING)
                        .allMatch(state ->
                                services.entities().messages(state, "", 1).isEmpty())
                && sum(services) >= OPENING * ACCOUNTS.size();
    }

    private static long sum(Services services) {
        return ACCOUNTS.stream()
                .mapToLong(id -> accounts(services).get(id).book().balance())
                .sum();
    }

    @Override
    public void verify(Services services) {
        assertEquals(List.of(), services.entities().messages(StoredMessage.State.DEAD, "", 10), "dead letters");
        ACCOUNTS.forEach(id -> verify(id, accounts(services).get(id).book()));
        assertEquals(OPENING * ACCOUNTS.size(), sum(services), "the sum of the balances");
        for (Transfer transfer : transfers) {
            assertEquals(1, replies.get(transfer.id()).stream().distinct().count(), "the replies to " + transfer);
            tally.count("transfer: " + (accepted(transfer) ? transfer.route() : "declined"));
        }
    }

    private void verify(String account, Book book) {
        long balance = OPENING;
        List<String> entries = new ArrayList<>();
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
