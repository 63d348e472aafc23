package io.muster.cdi.ordinary;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The beans of a back office, which know no more of Muster than {@code @Replicated} and {@code @Write}. */
@SuppressWarnings("JavaTimeDefaultTimeZone") // Ordinary code uses it.
final class OfficeBeans {
    private OfficeBeans() {}

    /** Returns map entries. */
    @Replicated
    static class Leaderboard {
        private final Map<String, Integer> scores = new HashMap<>();

        @Write
        public void score(String player, int points) {
            scores.merge(player, points, Integer::sum);
        }

        public List<Map.Entry<String, Integer>> top(int count) {
            return scores.entrySet().stream()
                    .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                    .limit(count)
                    .toList();
        }
    }

    record Ticket(String title, int priority) {}

    /** A priority queue with a comparator and with ties. */
    @Replicated
    static class Helpdesk {
        private final Queue<Ticket> open = new PriorityQueue<>(Comparator.comparingInt(Ticket::priority));

        @Write
        public void submit(Ticket ticket) {
            open.add(ticket);
        }

        @Write
        public Ticket next() {
            return open.poll();
        }
    }

    /** Breaks ties by the order of a hash map, which has been larger. */
    @Replicated
    static class Dispatcher {
        private final Map<String, Integer> load = new HashMap<>();

        @Write
        public void scaleTo(int workers) {
            for (int i = 0; i < 100; i++) {
                if (i < workers) {
                    load.putIfAbsent("worker-" + 37 * i, 0);
                } else {
                    load.remove("worker-" + 37 * i);
                }
            }
        }

        @Write
        public String assign() {
            String worker = Collections.min(load.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            load.merge(worker, 1, Integer::sum);
            return worker;
        }
    }

    /** Creates sorted sets with a comparator as it needs them. */
    @Replicated
    static class Boards {
        private final Map<String, Set<Ticket>> boards = new HashMap<>();

        @Write
        public String pin(String board, Ticket ticket) {
            Set<Ticket> tickets = boards.computeIfAbsent(
                    board,
                    key -> new TreeSet<>(
                            Comparator.comparingInt(Ticket::priority).thenComparing(Ticket::title)));
            tickets.add(ticket);
            return tickets.iterator().next().title();
        }
    }

    record AuditEntry(String action, LocalDateTime time) {}

    /** Stamps its entries with the current time. */
    @Replicated
    static class AuditTrail {
        private final Deque<AuditEntry> entries = new ArrayDeque<>();

        @Write
        public AuditEntry log(String action) {
            entries.addFirst(new AuditEntry(action, LocalDateTime.now()));
            return entries.getFirst();
        }
    }

    /** Guards an array with a lock. */
    @Replicated
    static class Desks {
        private final ReadWriteLock lock = new ReentrantReadWriteLock();
        private final String[] owners = new String[10];

        @Write
        public String take(int desk, String user) {
            lock.writeLock().lock();
            try {
                String previous = owners[desk];
                owners[desk] = user;
                return previous;
            } finally {
                lock.writeLock().unlock();
            }
        }
    }

    /** Range queries on dates, and a total that is cached until the next change. */
    @Replicated
    static class Timesheet {
        private final NavigableMap<LocalDate, int[]> hours = new TreeMap<>();
        private transient Integer cachedTotal;

        @Write
        public void book(LocalDate day, int amount) {
            hours.computeIfAbsent(day, key -> new int[1])[0] += amount;
            cachedTotal = null;
        }

        public int total() {
            if (cachedTotal == null) {
                cachedTotal = since(LocalDate.MIN);
            }
            return cachedTotal;
        }

        public int since(LocalDate day) {
            return hours.tailMap(day, true).values().stream()
                    .mapToInt(each -> each[0])
                    .sum();
        }
    }

    interface Step {
        int apply(int value);
    }

    record Add(int amount) implements Step {
        @Override
        public int apply(int value) {
            return value + amount;
        }
    }

    /** Stores objects under their interface. */
    @Replicated
    static class Rules {
        private final List<Step> steps = new ArrayList<>();

        @Write
        public int add(int amount) {
            steps.add(new Add(amount));
            return steps.stream().mapToInt(step -> step.apply(0)).sum();
        }
    }

    @ApplicationScoped
    static class MailSpool {
        void send(String text) {
            try {
                Files.writeString(Path.of("target/spool"), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Sends a message through another service. */
    @Replicated
    static class Approvals {
        @Inject
        MailSpool mail;

        private final List<String> approved = new ArrayList<>();

        @Write
        public void approve(String request) {
            approved.add(request);
            mail.send(request + " is approved");
        }
    }

    static class Meeting {
        final List<String> notes = new ArrayList<>();
    }

    /** A field refers to the last element of a list. */
    @Replicated
    static class Minutes {
        private final List<Meeting> meetings = new ArrayList<>();
        private Meeting current;

        @Write
        public void note(String text, boolean newMeeting) {
            if (current == null || newMeeting) {
                current = new Meeting();
                meetings.add(current);
            }
            current.notes.add(text);
        }

        public List<List<String>> all() {
            return meetings.stream().map(meeting -> meeting.notes).toList();
        }
    }
}
