package bank; // in 5-

import io.muster.cdi.Replicated; // in 5-
import java.util.Map; // in 5-
import java.util.TreeMap; // in 5-

@jakarta.enterprise.context.ApplicationScoped // in 5-
public class Cards { // in 5-
    private final Map<Integer, String> byAccount = new TreeMap<>(); // in 5-

    @Replicated public void put(int id, String card) { byAccount.put(id, card); } // in 5-

    public String get(int id) { return byAccount.get(id); } // in 5-
} // in 5-
