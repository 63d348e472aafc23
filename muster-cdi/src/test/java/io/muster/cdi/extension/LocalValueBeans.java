package io.muster.cdi.extension;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Deterministic;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Beans whose writes use injected beans and other values of their node. */
@SuppressWarnings({"NullAway", "UnusedVariable"
}) // The container injects the fields, and only the check reads the state.
final class LocalValueBeans {
    static final List<Class<?>> HELPERS =
            List.of(Settings.class, Pricing.class, Producers.class, Sequence.class, RandomNames.class, Store.class);

    private LocalValueBeans() {}

    @ApplicationScoped
    static class Settings {
        @Inject
        @ConfigProperty(name = "bonus", defaultValue = "1")
        int bonus;

        private final Map<String, Integer> rates = new HashMap<>();
        private String region;
        private boolean open;
        private int calls;

        @PostConstruct
        void load() {
            region = System.getProperty("region", "eu");
            fill();
        }

        private void fill() {
            rates.put("eu", 20);
        }

        int bonus() {
            return bonus;
        }

        @DeterminismReviewed("MUSTER-1128: The same on all nodes")
        int reviewedBonus() {
            return bonus;
        }

        String region() {
            return region;
        }

        int rate() {
            calls++;
            return rates.getOrDefault("eu", 0);
        }

        boolean isOpen() {
            return open;
        }

        void open() {
            open = true;
        }
    }

    @Dependent
    static class Pricing {
        private final Settings settings;
        private final int fee;

        @Inject
        Pricing(Settings settings, @ConfigProperty(name = "fee", defaultValue = "2") int fee) {
            this.settings = settings;
            this.fee = fee;
        }

        int bonus() {
            return settings.bonus();
        }

        int fee() {
            return fee;
        }
    }

    @Dependent
    static class Producers {
        @Produces
        Clock system() {
            return Clock.systemUTC();
        }

        @Produces
        @Named("fixed")
        Supplier<Instant> fixed() {
            return Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)::instant;
        }

        @Produces
        Supplier<UUID> ids() {
            return UUID::randomUUID;
        }

        @Produces
        Supplier<InstantSource> logTime(@Deterministic Clock clock) {
            return () -> clock;
        }
    }

    @ApplicationScoped
    static class Sequence {
        private final AtomicLong last = new AtomicLong();

        long next() {
            return last.incrementAndGet();
        }
    }

    interface Names {
        String next();
    }

    @ApplicationScoped
    static class RandomNames implements Names {
        @Override
        public String next() {
            return UUID.randomUUID().toString();
        }
    }

    @ApplicationScoped
    static class Store {
        private final List<String> items = new ArrayList<>();

        void add(String item) {
            items.add(item);
        }

        int size() {
            return items.size();
        }
    }

    /** Each write depends on one value of its node. */
    @Replicated
    static class Diverging {
        private static final Clock SYSTEM = Clock.systemUTC();
        private static final List<String> SEEN = new ArrayList<>();

        @Inject
        Settings settings;

        @Inject
        Pricing pricing;

        @Inject
        Clock clock;

        @Inject
        Provider<Clock> clocks;

        @Inject
        Supplier<UUID> ids;

        @Inject
        Sequence sequence;

        @Inject
        Names names;

        @Inject
        Instance<Names> allNames;

        private transient long count;
        private long total;
        private String text = "";

        @Write
        public void property() {
            total += settings.bonus();
        }

        @Write
        public void propertyBehindTwoBeans() {
            total += pricing.bonus();
        }

        @Write
        public int constructorProperty() {
            return pricing.fee();
        }

        @Write
        public void postConstruct() {
            text = settings.region();
        }

        @Write
        public void changedByOthers() {
            if (settings.isOpen()) {
                total++;
            }
        }

        @Write
        public void clock() {
            text = Instant.now(clock).toString();
        }

        @Write
        public void providedClock() {
            total = clocks.get().millis();
        }

        @Write
        public void staticClock() {
            total = SYSTEM.millis();
        }

        @Write
        public UUID producedLambda() {
            return ids.get();
        }

        @Write
        public long counter() {
            return sequence.next();
        }

        @Write
        public void behindAnInterface() {
            text = names.next();
        }

        @Write
        public void lookedUp() {
            for (Names each : allNames) {
                text = each.next();
            }
        }

        @Write
        public int staticCollection(String name) {
            SEEN.add(name);
            return SEEN.size();
        }

        @Write
        public long transientField() {
            return ++count;
        }
    }

    @Replicated
    static class Harmless {
        private static final Logger LOG = Logger.getLogger(Harmless.class.getName());
        private static final Map<String, Integer> FEES = Map.of("eu", 1);

        @Inject
        Settings settings;

        @Inject
        Clock clock;

        @Inject
        @Deterministic
        Clock logClock;

        @Inject
        @Named("fixed")
        Supplier<Instant> fixed;

        @Inject
        Supplier<InstantSource> logTime;

        private transient Long cached;
        private long total;

        @Write
        public void add() {
            LOG.fine(clock.instant() + " " + settings.bonus());
            total += settings.rate() + settings.reviewedBonus() + FEES.getOrDefault("eu", 0);
            total += logClock.millis()
                    + fixed.get().toEpochMilli()
                    + logTime.get().millis();
            cached = null;
        }

        @Write
        @DeterminismReviewed("MUSTER-1128: The same on all nodes")
        public void reviewed() {
            total += settings.bonus();
        }

        public long withBonus() {
            if (cached == null) {
                cached = total + settings.bonus();
            }
            return cached;
        }
    }

    @Replicated
    static class Forgetful {
        @Inject
        Store store;

        private Instant since = Instant.now();

        @Write
        public void add(String item) {
            store.add(item);
        }

        public int size() {
            return store.size();
        }
    }

    @Replicated
    static class Limited {
        private final int limit;
        private int used;

        @Inject
        Limited(@ConfigProperty(name = "limit", defaultValue = "3") int limit) {
            this.limit = limit;
        }

        @Write
        public void use() {
            used = Math.min(used + 1, limit);
        }
    }

    @Replicated
    static class Dated {
        private long end;

        @Write
        public void fromNow() {
            end = Calendar.getInstance().getTimeInMillis();
        }

        @Write
        public void from(long start) {
            Calendar calendar = new GregorianCalendar();
            calendar.setTimeInMillis(start);
            end = calendar.getTimeInMillis();
        }
    }

    static class Entity {
        long id;
    }

    @Replicated
    static class Numbering {
        private long last;

        @Write
        public void persist(Entity entity) {
            entity.id = ++last;
        }

        @Write
        public Entity save(Entity entity) {
            entity.id = ++last;
            return entity;
        }

        @Write
        public void continueAfter(Entity entity) {
            last = entity.id;
        }
    }

    @Replicated
    static class Dice {
        @Write
        public double roll() {
            return Math.random();
        }
    }

    @Replicated
    static class Guarded {
        @Write
        public void undeclared() {
            throw new SecurityException("no");
        }

        @Write
        public void declared() throws SecurityException {
            throw new SecurityException("no");
        }

        @Write
        public void common() {
            throw new IllegalStateException("no");
        }
    }
}
