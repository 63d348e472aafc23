package io.muster.generated.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The source of a bean with some edits. The bean describes its state as facts of the form {@code CALL NAME=VALUE}, and
 * each write returns the facts of its call.
 */
record Edition(Set<Edit> edits) {
    static final Edition FIRST = new Edition(Set.of());

    /** The bound keeps the number of builds small, so that all seeds can share them. */
    private static final int EDITS_MAX = 2;

    /** Matches {@code [[EDIT? with the edit | without it]]}, of which the last part is optional. */
    private static final Pattern CHOICE = Pattern.compile("\\[\\[(\\w+)\\?([^|]*?)(?:\\|(.*?))?]]");

    private static final String TEMPLATE = """
            package desk;
            import io.muster.Replayable;
            import io.muster.cdi.*;
            import java.time.Instant;
            import java.util.*;
            import java.util.function.BiFunction;

            @Replicated public class Desk {
                public record Payment(String call [[COMPONENT?, String channel]]) {}
                record Booking(Payment payment, long cents, long total) {}
                public static class Guest { String call; [[RANDOM_FIELD? UUID token = Replayable.randomUUID();]] }
                static class Member {
                    final String call; [[CONSTANT_FIELD? boolean active = true;]]
                    Member(String call) { this.call = call; }
                }
                static class Note {
                    String call; String text;
                    public boolean equals(Object o) {
                        return o instanceof Note note && call.equals(note.call) && text.equals(note.text);
                    }
                    public int hashCode() { return call.hashCode() + text.hashCode(); }
                }
                record Hold(Instant until) {
                    Hold { if (until.isBefore(Replayable.now())) throw new IllegalArgumentException("expired"); }
                }
                static class Task { Task first; Task second; }

                private final Map<String, Integer> runs = new TreeMap<>();
                private final Map<String, Booking> bookings = new HashMap<>();
                private final Map<String, Long> charges = new TreeMap<>();
                private final Map<String, Guest> guests = new LinkedHashMap<>();
                private final Map<String, Member> members = new TreeMap<>();
                private final Set<Note> notes = new HashSet<>();
                private final Map<String, Hold> holds = new TreeMap<>();
                private final Map<String, List<Task>> plans = new TreeMap<>();
                private final Map<String, TreeSet<Integer>> bids = new TreeMap<>();
                private long total;

                [[MIGRATION? @Migrate(1) void refund() { total += 5000; }]]

                @Write public String pay(Payment payment) {
                    long cents = [[PRICE? 101 | 100]];
                    bookings.put(payment.call(), new Booking(payment, cents, total += cents));
                    return receipt(payment.call());
                }
                @Write public String charge(String call) {
                    if (call.hashCode() % 2 == 0) { [[HOTFIX? | throw new IllegalStateException("declined");]] }
                    charges.put(call, 100L);
                    return receipt(call);
                }
                @Write public String invite(Guest guest) { guests.put(guest.call, guest); return receipt(guest.call); }
                @Write public String join(String call) { members.put(call, new Member(call)); return receipt(call); }
                @Write public String note(String call) {
                    Note note = new Note();
                    note.call = call;
                    for (String text : List.of("draft", "final")) { note.text = text; notes.add(note); }
                    return receipt(call);
                }
                @Write public String hold(String call) {
                    holds.put(call, new Hold(Replayable.now().plusSeconds(2)));
                    return receipt(call);
                }
                @Write public String plan(String call) {
                    List<Task> tasks = new ArrayList<>();
                    for (int i = 0; i < 45; i++) {
                        Task task = new Task();
                        if (i > 1) { task.first = tasks.get(i - 1); task.second = tasks.get(i - 2); }
                        tasks.add(task);
                    }
                    plans.put(call, tasks);
                    return receipt(call);
                }
                @Write public String bid(String call) {
                    bids.put(call, new TreeSet<>([[COMPARATOR? Comparator.comparingInt(Integer::intValue)]]));
                    bids.get(call).addAll(List.of(7, 3));
                    return receipt(call);
                }

                private String receipt(String call) {
                    runs.merge(call, 1, Integer::sum);
                    return "receipt " + facts(call);
                }
                private String facts(String call) {
                    List<String> facts = new ArrayList<>(List.of("runs=" + runs.get(call)));
                    if (bookings.get(call) instanceof Booking it) {
                        facts.add("cents=" + it.cents() + " of " + it.total());
                        [[COMPONENT? if (it.payment().channel() != null) facts.add("via=" + it.payment().channel());]]
                    }
                    if (charges.get(call) instanceof Long it) facts.add("charge=" + it);
                    if (guests.get(call) instanceof Guest it) {
                        facts.add("guest=" + it.call); [[RANDOM_FIELD? facts.add("token=" + it.token);]]
                    }
                    if (members.get(call) instanceof Member it) {
                        facts.add("member=" + it.call); [[CONSTANT_FIELD? facts.add("active=" + it.active);]]
                    }
                    for (Note it : notes) if (it.call.equals(call)) { facts.add("text=" + it.text); break; }
                    if (holds.get(call) instanceof Hold it) facts.add("until=" + it.until());
                    if (plans.get(call) instanceof List<Task> it) {
                        facts.add("shared=" + (it.get(44).second == it.get(43).first));
                    }
                    if (bids.get(call) instanceof TreeSet<Integer> it) facts.add("bids=" + it);
                    return call + " " + String.join(";" + call + " ", facts) + ";";
                }
                @Read public String toString() {
                    long refund = total;
                    for (Booking booking : bookings.values()) refund -= booking.cents();
                    StringBuilder all = new StringBuilder(refund == 0 ? "" : "migration refund=" + refund + ";");
                    for (String call : runs.keySet()) all.append(facts(call));
                    return all.toString();
                }
            }

            class Caller implements BiFunction<String, String, Object> {
                [[OTHER_CLASS? int unused;]]
                public Object apply(String write, String call) {
                    if (write.equals("invite")) {
                        Desk.Guest guest = new Desk.Guest();
                        guest.call = call;
                        [[RANDOM_FIELD? guest.token = new UUID(1, call.hashCode());]]
                        return guest;
                    }
                    String channel = call.hashCode() % 3 == 0 ? null : "web";
                    return write.equals("pay") ? new Desk.Payment(call [[COMPONENT?, channel]]) : call;
                }
            }
            """;

    /** A write of the bean. */
    enum Write {
        PAY,
        /** Fails for half of the calls, unless the build has the hotfix. */
        CHARGE,
        /** Stores its argument. */
        INVITE,
        /** Stores an object whose only constructor has a parameter. */
        JOIN,
        /** Edits an element of a hash set, and adds it again. */
        NOTE,
        /** Stores a record whose constructor rejects it two seconds later. */
        HOLD,
        /** Stores 45 objects, each of which refers to the two before it. */
        PLAN,
        /** Creates a sorted set. */
        BID;

        String method() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A difference from the first edition. */
    enum Edit {
        OTHER_CLASS(Write.PAY, false),
        PRICE(Write.PAY, false),
        HOTFIX(Write.CHARGE, false),
        /** Makes a state that no snapshot can keep. Only one kind of round deploys it. */
        COMPARATOR(Write.BID, false),
        COMPONENT(Write.PAY, true),
        RANDOM_FIELD(Write.INVITE, true),
        CONSTANT_FIELD(Write.JOIN, true),
        MIGRATION(Write.PAY, true);

        /** The write that shows the difference. */
        final Write write;

        private final boolean addsData;

        Edit(Write write, boolean addsData) {
            this.write = write;
            this.addsData = addsData;
        }
    }

    /** Returns an edition with one edit more or less. */
    Edition next(RandomGenerator random) {
        List<Edit> choices = new ArrayList<>(edits.size() == EDITS_MAX ? edits : List.of(Edit.values()));
        choices.remove(Edit.COMPARATOR);
        return toggle(choices.get(random.nextInt(choices.size())));
    }

    Edition toggle(Edit edit) {
        Set<Edit> next = new TreeSet<>(edits);
        if (!next.remove(edit)) {
            next.add(edit);
        }
        return new Edition(next);
    }

    List<Edit> differences(Edition other) {
        List<Edit> all = new ArrayList<>(List.of(Edit.values()));
        all.removeIf(edit -> edits.contains(edit) == other.edits.contains(edit));
        return all;
    }

    /** Returns whether this edition may lack a place for a value that another has stored. */
    boolean mayLoseDataOf(Edition other) {
        return other.edits.stream().anyMatch(edit -> edit.addsData && !edits.contains(edit));
    }

    String source() {
        return CHOICE.matcher(TEMPLATE).replaceAll(choice -> {
            String chosen = choice.group(edits.contains(Edit.valueOf(choice.group(1))) ? 2 : 3);
            return chosen == null ? "" : Matcher.quoteReplacement(chosen);
        });
    }
}
