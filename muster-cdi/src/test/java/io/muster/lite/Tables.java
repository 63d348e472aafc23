package io.muster.lite;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.DayOfWeek;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A bean with hash tables and untyped maps. The name of each method says whether it is reported. */
@ApplicationScoped
public class Tables {
    /** Has no {@code hashCode}. */
    public static class Seat {
        boolean taken;
    }

    private final Set<Seat> seats = Collections.synchronizedSet(new HashSet<>());
    private final Set<Seat> ordered = new LinkedHashSet<>();
    private final Map<DayOfWeek, String> duties = new HashMap<>();
    private final Map<String, Object> notes = new HashMap<>();
    private final Map<String, Seat> typed = new HashMap<>();

    @Replicated
    public void warningOfBreak() {
        for (Seat free : seats) {
            if (!free.taken) {
                free.taken = true;
                break;
            }
        }
    }

    @Replicated
    public Seat warningOfNext() {
        return seats.iterator().next();
    }

    @Replicated
    public String warningOfStream() {
        return duties.values().stream().map(String::strip).findFirst().orElse("");
    }

    @Replicated
    public String quietTraversals() {
        for (Seat seat : seats) {
            if (seat.taken) {
                seat.taken = false;
            }
        }
        ordered.iterator().next().taken = true;
        return notes.keySet().iterator().next()
                + duties.values().stream().sorted().findFirst();
    }

    @Replicated
    public void warningOfArgument(Seat seat) {
        notes.put("given", seat);
    }

    @Replicated
    public void warningOfNewObject() {
        notes.computeIfAbsent("new", key -> new Seat());
    }

    @Replicated
    public void quietValues(int number, List<String> names, Map<String, Object> more) {
        notes.put("number", number);
        notes.put("names", names);
        more.forEach(notes::put);
        typed.put("new", new Seat());
    }

    @Replicated
    @DeterminismReviewed("MUSTER-1122: there is one seat, and it is removed again")
    public void quietAfterReview() {
        notes.put("seat", seats.iterator().next());
        notes.remove("seat");
    }
}
