package io.muster.cdi.extension;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.extension.FlowBeans.Account;
import io.muster.cdi.extension.FlowBeans.Ids;
import io.muster.cdi.extension.FlowBeans.Order;
import io.muster.cdi.extension.FlowBeans.OrderId;
import io.muster.cdi.extension.FlowBeans.Shop;
import io.muster.cdi.extension.FlowBeans.Status;
import io.muster.cdi.extension.FlowBeans.Timed;
import jakarta.inject.Inject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Beans for the determinism check. Each public method is one case. */
final class NondeterministicBeans {
    private NondeterministicBeans() {}

    @Replicated
    public static class Diverging extends Shop {

        @Write
        public void deep() {
            names.add(Ids.next());
        }

        @Write
        public Instant result() {
            return Instant.now();
        }

        @Write
        public void field() {
            total = System.currentTimeMillis() / 1000;
        }

        @Write
        public void inRecord(String id) {
            orders.put(id, new Order(id, Status.OPEN, Instant.now(), List.of()));
        }

        @Write
        public void afterStoring(String id) {
            Account account = new Account();
            accounts.put(id, account);
            account.setBalance(System.nanoTime());
        }

        @Write
        public void inLambda(String id) {
            counts.computeIfAbsent(id, key -> new Random().nextInt());
        }

        @Write
        public String methodReference() {
            Supplier<UUID> ids = UUID::randomUUID;
            return ids.get().toString();
        }

        @Write
        public void condition(String id) {
            if (orders.get(id).placed().isBefore(Instant.now())) {
                orders.remove(id);
            }
        }

        @Write
        public void predicate() {
            orders.values().removeIf(order -> order.placed().isBefore(Instant.now()));
        }

        @Write
        public boolean comparison(long deadline) {
            return System.currentTimeMillis() > deadline;
        }

        @Write
        public void exception(LocalDate last) {
            if (LocalDate.now(ZoneOffset.UTC).isAfter(last)) {
                throw new IllegalStateException("expired");
            }
        }

        @Write
        public void throughLocalList() {
            List<String> local = new ArrayList<>();
            StringBuilder text = new StringBuilder();
            for (String name : names) {
                text.append(name).append(Math.random());
            }
            local.add(text.toString());
            names.addAll(local);
        }

        @Write
        public void sealedVariant(OrderId id) {
            names.add(id.text());
        }

        @Write
        public void shuffle() {
            Collections.shuffle(names);
        }

        @Write
        @DeterminismReviewed(" ")
        public long blankReview() {
            return System.nanoTime();
        }
    }

    @Replicated
    public static class Settings extends Shop {
        @Write
        public void environment() {
            names.add(System.getenv("HOME"));
        }

        @Write
        public LocalDate zone(Instant at) {
            return LocalDate.ofInstant(at, ZoneId.systemDefault());
        }

        @Write
        public boolean file(String name) {
            return Files.exists(Path.of(name));
        }

        @Write
        public double intrinsic(double x) {
            return Math.sin(x);
        }
    }

    @Replicated
    public static class Fields extends Shop {
        private static final Random RANDOM = new Random(1);
        private static int sequence;

        @Inject
        @ConfigProperty(name = "limit")
        int limit;

        @Write
        public void configured() {
            total = limit;
        }

        @Write
        public void staticGenerator() {
            slots[RANDOM.nextInt(4)] = 1;
        }

        @Write
        public int staticCounter() {
            return ++sequence;
        }
    }

    @Replicated
    public static class Timing extends Shop {
        private transient long lastNanos;

        @Write
        public int logLine(String key) {
            long start = System.nanoTime();
            int count = counts.merge(key, 1, Integer::sum);
            LOG.log(System.Logger.Level.INFO, () -> key + " took " + (System.nanoTime() - start));
            return count;
        }

        @Write
        public boolean slowWarning(String key) {
            Instant start = Instant.now();
            try {
                names.add(key);
                if (Duration.between(start, Instant.now()).toMillis() > 100) {
                    LOG.log(System.Logger.Level.WARNING, describe(key));
                }
                total++;
                return true;
            } finally {
                logIfSlow(start);
            }
        }

        @Write
        public int wrapper(String key) {
            Timed timed = timed(() -> counts.merge(key, 1, Integer::sum));
            lastNanos = timed.nanos();
            LOG.log(System.Logger.Level.INFO, "took " + lastNanos);
            return timed.value();
        }

        @Write
        public double power(int n) {
            return Math.pow(2, n);
        }

        private static Timed timed(Supplier<Integer> work) {
            long start = System.nanoTime();
            int value = work.get();
            return new Timed(System.nanoTime() - start, value);
        }

        private static String describe(String key) {
            if (key.isEmpty()) {
                throw new IllegalArgumentException("empty");
            }
            return key;
        }

        private static void logIfSlow(Instant start) {
            if (start.plusSeconds(1).isAfter(Instant.now())) {
                return;
            }
            LOG.log(System.Logger.Level.WARNING, "slow");
        }
    }

    @DeterminismReviewed("MUSTER-1122: the variable is the same on all nodes")
    static class Region {
        static String name() {
            return System.getenv("REGION");
        }
    }

    @Replicated
    public static class Reviewed extends Shop {
        @Write
        @DeterminismReviewed("MUSTER-1121: a test of the annotation")
        public void method(String id) {
            counts.computeIfAbsent(id, key -> Ids.next().length());
        }

        @Write
        public void type() {
            names.add(Region.name());
        }

        @Write
        public void returnedLambda() {
            total = ticker().get();
        }

        @Write
        public void besideReviewed() {
            names.add(Region.name() + Ids.next());
        }

        @DeterminismReviewed("MUSTER-1121: a test of the annotation")
        private static Supplier<Long> ticker() {
            return System::nanoTime;
        }
    }

    /** Each level calls the next one eight times, which exceeds the limit of the analysis. */
    @Replicated
    public static class Huge {
        @Write
        public long run() {
            return a() + a() + a() + a() + a() + a() + a() + a();
        }

        private long a() {
            return b() + b() + b() + b() + b() + b() + b() + b();
        }

        private long b() {
            return c() + c() + c() + c() + c() + c() + c() + c();
        }

        private long c() {
            return d() + d() + d() + d() + d() + d() + d() + d();
        }

        private long d() {
            return e() + e() + e() + e() + e() + e() + e() + e();
        }

        private long e() {
            return f() + f() + f() + f() + f() + f() + f() + f();
        }

        private long f() {
            return 1;
        }
    }
}
