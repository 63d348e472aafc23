package bank;

import io.muster.cdi.Migrate; // in 5-
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.Map;

/** Accounts in several builds. A line that ends with a range belongs only to the builds with these numbers. */
@Replicated
public class Bank {
    public record Account(long balance, String owner) {} // in 0-2
    public record Account(long balance, String owner, String region) {} // in 3-

    private final Map<Integer, Account> accounts = new HashMap<>();
    private final Map<Integer, String> cards = new HashMap<>();

    @Inject Cards moved; // in 5-

    @Write
    public void open(int first, int count) {
        for (int id = first; id < first + count; id++) {
            accounts.put(id, new Account(0, "owner " + id)); // in 0-2
            accounts.put(id, new Account(0, "owner " + id, null)); // in 3-
        }
        cards.put(first, "card " + first);
    }

    /** Returns the fee that it has charged and the new balance. */
    @Write
    public String deposit(int id, long amount) {
        long fee = 0;
        fee = 1; // in 2-5
        Account old = accounts.get(id);
        accounts.put(id, new Account(old.balance() + amount - fee, old.owner())); // in 0-2
        accounts.put(id, new Account(old.balance() + amount - fee, old.owner(), old.region())); // in 3-
        return fee + " " + accounts.get(id).balance();
    }

    @Write
    public void replace(int id, Account account) {
        accounts.put(id, account);
    }

    @Write public void rename(int id) { cards.computeIfPresent(id, (key, card) -> card); } // in 0-3

    @Migrate(1) void moveCards() { cards.forEach(moved::put); cards.clear(); } // in 5-

    public Account account(int id) {
        return accounts.get(id);
    }

    public String card(int id) {
        return cards.get(id); // in 0-4
        return moved.get(id); // in 5-
    }

    public String totals() {
        return accounts.size() + " " + accounts.values().stream().mapToLong(Account::balance).sum();
    }
}
