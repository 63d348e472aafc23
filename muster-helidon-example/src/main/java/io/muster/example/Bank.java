package io.muster.example;

import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Replicated bank accounts. Transfers never change the total balance. */
@Replicated
public class Bank {
    private final Map<String, Long> balances = new TreeMap<>();
    private long total;

    /** Opens an account; returns false if it exists. If the total would overflow, throws and changes nothing. */
    @Write
    public boolean open(String account, long balance) {
        if (balances.containsKey(account)) {
            return false;
        }
        total = Math.addExact(total, balance);
        balances.put(account, balance);
        return true;
    }

    /** Transfers money; returns false and changes nothing if an account is missing or the balance is too low. */
    @Write
    public boolean transfer(String from, String to, long amount) {
        // Validate before changing state: an exception in between would leave half a transfer.
        Long source = balances.get(from);
        if (source == null || !balances.containsKey(to) || source < amount) {
            return false;
        }
        balances.put(from, source - amount);
        balances.merge(to, amount, Long::sum); // no overflow: no balance is above the total
        return true;
    }

    /** Returns the balance of an account, or empty if it does not exist. */
    @Read
    public Optional<Long> balance(String account) {
        return Optional.ofNullable(balances.get(account));
    }

    /** Returns the sum of all balances. */
    @Read
    public long total() {
        return total;
    }
}
