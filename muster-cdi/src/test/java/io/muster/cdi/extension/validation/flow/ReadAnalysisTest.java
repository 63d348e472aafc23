package io.muster.cdi.extension.validation.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.LargeMap;
import io.muster.ObjectGraph;
import jakarta.enterprise.inject.spi.CDI;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The reads whose names start with "portable" may run on another replica. Those with "bound" may not. */
class ReadAnalysisTest {
    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "default");
    private static final List<String> STATE = Stream.of(
                    "accounts", "large", "prices", "shapes", "plain", "graph", "members", "index")
            .map(field -> "Bank." + field)
            .toList();

    interface Constants {
        Supplier<String> SUPPLIER = TENANT::get;

        default List<String> own(List<String> ids) {
            return ids.stream().filter(id -> id.equals(TENANT.get())).toList();
        }
    }

    enum Kind {
        OPEN,
        CLOSED
    }

    enum Source {
        CURRENT {
            @Override
            String tenant() {
                return TENANT.get();
            }
        };

        abstract String tenant();
    }

    record Page<T>(List<T> rows, Optional<Instant> at) {}

    static class Account {
        private BigDecimal balance = BigDecimal.ZERO;
        Kind kind = Kind.OPEN;
        Page<String> notes;
        transient Supplier<String> cached;

        BigDecimal getBalance() {
            return balance;
        }
    }

    record Price(long cents) {
        @Override
        public String toString() {
            return TENANT.get() + cents;
        }
    }

    record Offer(Price price) {}

    sealed interface Shape {
        String label();
    }

    record Circle() implements Shape {
        @Override
        public String label() {
            return TENANT.get();
        }
    }

    sealed interface Plain {
        int size();
    }

    record Square(int size) implements Plain {}

    static class ByTenant implements Comparator<String> {
        @Override
        public int compare(String one, String other) {
            return one.equals(TENANT.get()) ? -1 : one.compareTo(other);
        }
    }

    static class Member {
        String name = "";

        String label() {
            return name;
        }
    }

    static class Guest extends Member {
        @Override
        String label() {
            return TENANT.get();
        }
    }

    static class Bank implements Constants {
        static String lastTenant = "";

        final List<Member> members = new ArrayList<>();
        final ConcurrentHashMap<String, URI> index = new ConcurrentHashMap<>();
        transient long hits;

        static final BigDecimal FEE = BigDecimal.ONE;
        static Map<String, String> context = new HashMap<>();

        final Map<String, Account> accounts = new HashMap<>();
        final LargeMap<Long, Account> large = new LargeMap<>();
        final List<Offer> prices = new ArrayList<>();
        final List<Shape> shapes = new ArrayList<>();
        final List<Plain> plain = new ArrayList<>();

        @ObjectGraph
        Account graph = new Account();

        Map<String, String> produced = new HashMap<>();

        BigDecimal portableLookup(String id) {
            return Optional.ofNullable(accounts.get(id))
                    .orElseThrow(() -> new IllegalArgumentException("no account " + id))
                    .getBalance()
                    .subtract(FEE);
        }

        List<String> portableStream(Kind kind) {
            return accounts.entrySet().stream()
                    .filter(entry -> entry.getValue().kind == kind)
                    .map(Map.Entry::getKey)
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }

        Page<String> portableLargeMap(long id) {
            Account account = large.get(id);
            return switch (account.kind) {
                case OPEN -> account.notes;
                case CLOSED -> new Page<>(List.of(), Optional.empty());
            };
        }

        int portableSealedType() {
            return plain.stream().mapToInt(Plain::size).sum();
        }

        List<String> portableKeySet() {
            return index.keySet().stream().sorted(String.CASE_INSENSITIVE_ORDER).toList();
        }

        void invite() {
            members.add(new Guest());
        }

        String boundBySubclass() {
            return members.getFirst().label();
        }

        List<String> boundByLambdaOfInterface(List<String> ids) {
            return own(ids);
        }

        String boundByEnumName(String name) {
            return Source.valueOf(name).tenant();
        }

        long boundByTransientValue() {
            return hits;
        }

        String boundByStaticVariable() {
            return lastTenant;
        }

        String boundDirectly() {
            return TENANT.get();
        }

        Object boundByReflection() throws ReflectiveOperationException {
            return Bank.class.getDeclaredMethod("boundDirectly").invoke(this);
        }

        String boundByThread() {
            return Thread.currentThread().getName();
        }

        String boundByLookup() {
            return CDI.current().select(String.class).get();
        }

        Object boundByServiceLoader() {
            return ServiceLoader.load(Supplier.class).findFirst().orElseThrow().get();
        }

        String boundByInheritedConstant() {
            return SUPPLIER.get();
        }

        String boundByStaticMap() {
            return context.get("tenant");
        }

        String boundByProducedMap() {
            return produced.get("tenant");
        }

        String boundByTransientField(String id) {
            return accounts.get(id).cached.get();
        }

        String boundByNestedToString() {
            return prices.toString();
        }

        String boundByArgument(Price price) {
            return String.valueOf(price);
        }

        String boundBySealedType() {
            return shapes.getFirst().label();
        }

        String boundByEnum() {
            return Source.CURRENT.tenant();
        }

        String boundByComparator() {
            return accounts.keySet().stream().min(new ByTenant()).orElseThrow();
        }

        String boundByPossibleSubclass() {
            return graph.toString();
        }
    }

    static Stream<Method> reads() {
        return Stream.of(Bank.class.getDeclaredMethods())
                .filter(method -> method.getName().matches("(portable|bound).*"));
    }

    @ParameterizedTest
    @MethodSource("reads")
    void onlyAReadOfArgumentsStateAndConstantsIsSelfContained(Method read) {

        Set<Class<?>> created = ReadAnalysis.createdBy(Bank.class, read, (bean, field) -> List.of());
        ReadAnalysis analysis = new ReadAnalysis(Bank.class, STATE, created);
        assertEquals(read.getName().startsWith("portable"), analysis.isSelfContained(read), read.getName());
    }
}
