package io.muster.cdi.ordinary;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;
import org.eclipse.microprofile.metrics.annotation.Counted;
import org.eclipse.microprofile.metrics.annotation.Timed;

/** The beans of an account service, which know no more of Muster than {@code @Replicated} and {@code @Write}. */
@SuppressWarnings({"serial", "JavaUtilDate"}) // Ordinary code has both.
final class AccountBeans {
    private AccountBeans() {}

    static class User {
        boolean blocked;
    }

    /** A second index. */
    @Replicated
    static class Users {
        private final Map<String, User> byName = new HashMap<>();
        private final Map<String, User> byEmail = new HashMap<>();

        @Write
        public void register(String name, String email) {
            if (!byName.containsKey(name)) {
                User user = new User();
                byName.put(name, user);
                byEmail.put(email, user);
            }
        }

        @Write
        public void setBlocked(String name, boolean blocked) {
            byName.get(name).blocked = blocked;
        }

        public boolean mayLogIn(String email) {
            return byEmail.containsKey(email) && !byEmail.get(email).blocked;
        }
    }

    @Replicated
    static class Plans {
        private final Map<String, Integer> limits = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

        @Write
        public void setLimit(String tenant, int limit) {
            limits.put(tenant, limit);
        }

        public int limit(String tenant) {
            return limits.getOrDefault(tenant, 5);
        }
    }

    /** Constructor injection, metrics, a logger and a constant in instance fields. */
    @Replicated
    @Timed
    static class Quotas {
        private final Logger log = Logger.getLogger(getClass().getName());
        private final Duration window = Duration.ofMinutes(1);
        private final Map<String, Integer> used = new HashMap<>();
        private final Plans plans;

        @Inject
        Quotas(Plans plans) {
            this.plans = plans;
        }

        @Write
        public void upgrade(String tenant, int limit) {
            plans.setLimit(tenant, limit);
        }

        @Write
        @Counted(name = "acquired")
        public Duration acquire(String tenant) {
            log.fine(() -> "acquire for " + tenant);
            return used.merge(tenant, 1, Integer::sum) > plans.limit(tenant) ? window : Duration.ZERO;
        }
    }

    /** A cache that evicts the least recently used entry. */
    @Replicated
    static class Sessions {
        private final Map<String, Integer> sessions = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Integer> eldest) {
                return size() > 3;
            }
        });

        @Write
        public int touch(String user) {
            return sessions.merge(user, 1, Integer::sum);
        }
    }

    @ApplicationScoped
    static class Clocks {
        @Produces
        Clock clock() {
            return Clock.systemUTC();
        }
    }

    /** Injects a clock, so that its tests can replace it. */
    @Replicated
    static class Tokens {
        @Inject
        Clock clock;

        private final Map<String, Instant> expiry = new HashMap<>();

        @Write
        public Instant renew(String user) {
            expiry.put(user, clock.instant().plusSeconds(60));
            return expiry.get(user);
        }
    }

    /** Uses the date classes of older code. */
    @Replicated
    static class Trials {
        private final Map<String, Date> ends = new HashMap<>();

        @Write
        public long start(String user, int days) {
            Calendar calendar = Calendar.getInstance();
            calendar.add(Calendar.DAY_OF_MONTH, days);
            ends.put(user, calendar.getTime());
            return ends.get(user).getTime();
        }
    }

    @ApplicationScoped
    static class NumberGenerator {
        private final AtomicLong last = new AtomicLong();

        long next() {
            return last.incrementAndGet();
        }
    }

    /** Takes its numbers from another service. */
    @Replicated
    static class Invoices {
        @Inject
        NumberGenerator numbers;

        private final Map<Long, Integer> amounts = new HashMap<>();

        @Write
        public long create(int amount) {
            long number = numbers.next();
            amounts.put(number, amount);
            return number;
        }
    }

    @ApplicationScoped
    static class AddressRepository {
        private final List<String> addresses = new ArrayList<>();

        void save(String address) {
            addresses.add(address);
        }

        int count() {
            return addresses.size();
        }
    }

    /** A service whose data is in a repository. */
    @Replicated
    static class Addresses {
        @Inject
        AddressRepository repository;

        @Write
        public void add(String address) {
            repository.save(address);
        }

        public int count() {
            return repository.count();
        }
    }

    /** Keeps its data in a static field. */
    @Replicated
    static class Nicknames {
        private static final Set<String> TAKEN = new HashSet<>();

        @Write
        public boolean claim(String name) {
            return TAKEN.add(name);
        }
    }

    enum Role {
        READER,
        EDITOR,
        ADMIN
    }

    /** Enum sets in a map, and a volatile switch. */
    @Replicated
    static class Permissions {
        private final Map<String, EnumSet<Role>> roles = new HashMap<>();
        private volatile boolean frozen;

        @Write
        public void toggle(String user, Role role) {
            if (frozen) {
                throw new SecurityException("frozen");
            }
            EnumSet<Role> granted = roles.computeIfAbsent(user, key -> EnumSet.noneOf(Role.class));
            if (!granted.remove(role)) {
                granted.add(role);
            }
        }

        @Write
        public void setFrozen(boolean frozen) {
            this.frozen = frozen;
        }

        public Set<Role> missing(String user) {
            return EnumSet.complementOf(roles.getOrDefault(user, EnumSet.noneOf(Role.class)));
        }
    }

    /** As Lombok's {@code @Data} generates it. */
    static final class Device {
        String name;
        boolean trusted;

        @Override
        public boolean equals(Object other) {
            return other instanceof Device device && Objects.equals(name, device.name) && trusted == device.trusted;
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, trusted);
        }
    }

    /** Changes the elements of a hash set. */
    @Replicated
    static class Devices {
        private final Set<Device> devices = new HashSet<>();

        @Write
        public boolean add(String name, boolean trusted) {
            Device device = new Device();
            device.name = name;
            device.trusted = trusted;
            return devices.add(device);
        }

        @Write
        public int trust(String name) {
            for (Device device : devices) {
                if (device.name.equals(name)) {
                    device.trusted = true;
                }
            }
            return devices.size();
        }
    }
}
