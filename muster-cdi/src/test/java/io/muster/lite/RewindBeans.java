package io.muster.lite;

import io.muster.Replayable;
import io.muster.cdi.ApplyBatch;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.smallrye.mutiny.Uni;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Priority;
import jakarta.decorator.Decorator;
import jakarta.decorator.Delegate;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptors;
import jakarta.interceptor.InvocationContext;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Beans whose copies stay apart from the running application, and beans whose copies would change it. */
@SuppressWarnings({"BoxingComparator", "EnumOrdinal", "OptionalOfRedundantMethod"}) // the styles under test
final class RewindBeans {
    static final List<String> GLOBAL = new ArrayList<>();
    static int serial;

    private RewindBeans() {}

    /** Names a part of the refusal. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Refused {
        String value();
    }

    @ApplicationScoped
    public static class Table {
        private final List<String> rows = new ArrayList<>();
        private int version;

        List<String> rows() {
            return rows;
        }

        List<String> copy() {
            return List.copyOf(rows);
        }

        int raise() {
            return ++version;
        }

        @Interceptors(Counting.class)
        int counted() {
            return version;
        }

        @Produces
        @Singleton
        @Named("one")
        static Set<String> one() {
            return new TreeSet<>();
        }

        @Produces
        @Named("each")
        static Set<String> each() {
            return new TreeSet<>();
        }

        @Produces
        @Named("same")
        static List<String> same() {
            return GLOBAL;
        }

        @Produces
        static Logger logger(InjectionPoint point) {
            return Logger.getLogger(point.getBean().getBeanClass().getName());
        }
    }

    public static class Counting {
        @AroundInvoke
        Object count(InvocationContext call) throws Exception {
            serial++;
            return call.proceed();
        }
    }

    @Dependent
    public static class Part {
        private final List<String> rows = new ArrayList<>();

        List<String> rows() {
            return rows;
        }

        List<String> copy() {
            return List.copyOf(rows);
        }
    }

    @Dependent
    public static class Registering {
        @PostConstruct
        void register() {
            serial++;
        }
    }

    @ApplicationScoped
    public static class Parts {
        @Inject
        Part part;

        void clear() {
            part.rows().clear();
        }
    }

    public interface Price {
        int cents();
    }

    @ApplicationScoped
    public static class FixedPrice implements Price {
        @Override
        public int cents() {
            return 1;
        }
    }

    @Decorator
    @Priority(1)
    public static class CountedPrice implements Price {
        @Inject
        @Delegate
        Price price;

        @Override
        public int cents() {
            return price.cents() + serial++;
        }
    }

    public record Numbered(String name) {
        public Numbered {
            serial++;
        }
    }

    public static class Options {
        int limit;
    }

    public record Basket(List<String> items) {
        static final Basket EMPTY = new Basket(List.of());
    }

    public enum Size {
        SMALL(1),
        LARGE(2);

        final int factor;

        Size(int factor) {
            this.factor = factor;
        }
    }

    public sealed interface Action permits Clear {
        void run();
    }

    public record Clear() implements Action {
        @Override
        public void run() {
            GLOBAL.clear();
        }
    }

    @Refused("RestoresNeighbour.load -> Table.rows may change")
    @Replicated(group = "restores-neighbour")
    public static class RestoresNeighbour {
        @Inject
        Table table;

        @Snapshot
        void save(SnapshotOut out) {
            out.values("rows", String.class, table.copy());
        }

        @Restore
        void load(SnapshotIn in) {
            table.rows().clear();
            in.values("rows", String.class, table.rows());
        }

        @ApplyBatch
        void flush() {
            table.rows().add("row");
        }

        @Write
        public void write() {}
    }

    @Refused("assigns the shared field Table.version")
    @Replicated(group = "assigns-neighbour")
    public static class AssignsNeighbour {
        @Inject
        Table table;

        @Write
        public void write() {
            table.raise();
        }
    }

    @Refused("Table.version")
    @Replicated(group = "looks-up")
    public static class LooksUp {
        @Inject
        Instance<Table> tables;

        @Write
        public void write() {
            tables.get().raise();
        }
    }

    @Refused("Migrates.migrate")
    @Replicated(group = "migrates")
    public static class Migrates {
        @Inject
        Table table;

        @Migrate(1)
        void migrate() {
            table.raise();
        }

        @Write
        public void write() {}
    }

    @Refused("Part.rows")
    @Replicated(group = "shares-part")
    public static class SharesPart {
        @Inject
        Parts parts;

        @Write
        public void write() {
            parts.clear();
        }
    }

    @Refused("RewindBeans.GLOBAL")
    @Replicated(group = "aliases-state")
    public static class AliasesState {
        final List<String> names = GLOBAL;

        @Write
        public void write() {}
    }

    @Refused("a shared Options")
    @Replicated(group = "aliases-object")
    public static class AliasesObject {
        static final Options DEFAULT = new Options();
        final Options options = DEFAULT;

        @Write
        public void write() {}
    }

    @Refused("RewindBeans.serial")
    @Replicated(group = "reviewed")
    public static class Reviewed {
        @DeterminismReviewed("only a statistic")
        @Write
        public void write() {
            serial++;
        }
    }

    @Refused("ChangesView.CODES")
    @Replicated(group = "changes-view")
    public static class ChangesView {
        static final Map<String, String> CODES = new TreeMap<>();

        @Write
        public void write() {
            CODES.keySet().clear();
        }
    }

    @Refused("ChangesElement.LISTS")
    @Replicated(group = "changes-element")
    public static class ChangesElement {
        static final List<List<String>> LISTS = List.of(new ArrayList<>());

        @Write
        public void write() {
            LISTS.getFirst().clear();
        }
    }

    @Replicated(group = "reads-constants")
    public static class ReadsConstants {
        enum Plan {
            FREE(price -> 0),
            PRO(price -> price);

            @SuppressWarnings("ImmutableEnumChecker") // the style under test
            final IntUnaryOperator fee;

            Plan(IntUnaryOperator fee) {
                this.fee = fee;
            }
        }

        static final Map<Size, Set<Size>> NEXT = Map.of(Size.SMALL, EnumSet.of(Size.LARGE));
        static final Set<Size> OPEN = EnumSet.of(Size.SMALL);
        static final Predicate<String> VALID = Pattern.compile("a+").asMatchPredicate();

        long sum;

        @Write
        public void write(Size size) {
            boolean allowed = NEXT.get(size).contains(Size.LARGE) && VALID.test("a");
            sum += Plan.PRO.fee.applyAsInt(1)
                    + Stream.of(size).filter(OPEN::contains).count()
                    + (allowed ? 1 : 0);
        }
    }

    @Refused("BindsChange.NAMES")
    @Replicated(group = "binds-change")
    public static class BindsChange {
        static final Set<String> NAMES = new TreeSet<>();

        @Write
        public void write() {
            Optional.of("a").ifPresent(NAMES::add);
        }
    }

    @Refused("RewindBeans.serial")
    @Replicated(group = "calls-constant")
    public static class CallsConstant {
        static final IntUnaryOperator COUNT = step -> serial += step;

        @Write
        public void write() {
            var _ = COUNT.applyAsInt(1);
        }
    }

    @Refused("CapturesList.ADD")
    @Replicated(group = "captures-list")
    public static class CapturesList {
        static final Consumer<String> ADD = GLOBAL::add;

        @Write
        public void write() {
            ADD.accept("a");
        }
    }

    @Refused("ChangesArray.COUNTS")
    @Replicated(group = "changes-array")
    public static class ChangesArray {
        static final int[] COUNTS = new int[1];

        @Write
        public void write() {
            COUNTS[0]++;
        }
    }

    @Refused("RewindBeans.GLOBAL")
    @Replicated(group = "iterates")
    public static class Iterates {
        @Write
        public void write() {
            for (var all = GLOBAL.iterator(); all.hasNext(); ) {
                all.next();
                all.remove();
            }
        }
    }

    @Refused("RewindBeans.GLOBAL")
    @Replicated(group = "passes-on")
    public static class PassesOn {
        @Write
        public void write() {
            Collections.addAll(GLOBAL, "a");
        }
    }

    @Refused("RewindBeans.serial")
    @Replicated(group = "calls-back")
    public static class CallsBack {
        @Write
        public void write() {
            Optional.of("a").ifPresent(new Consumer<String>() {
                @Override
                public void accept(String text) {
                    serial++;
                }
            });
        }
    }

    @Refused("Numbered.<init>")
    @Replicated(group = "decodes")
    public static class Decodes {
        final List<Numbered> all = new ArrayList<>();

        @Write
        public void write() {}
    }

    @Refused("Clear.run")
    @Replicated(group = "dispatches")
    public static class Dispatches {
        @Write
        public void write(Action action) {
            action.run();
        }
    }

    @Refused("Registering.register")
    @Replicated(group = "creates-part")
    public static class CreatesPart {
        @Inject
        Registering part;

        @Write
        public void write() {}
    }

    @Refused("ChangesProduct.names")
    @Replicated(group = "changes-product")
    public static class ChangesProduct {
        @Inject
        @Named("one")
        Set<String> names;

        @Write
        public void write() {
            names.clear();
        }
    }

    @Refused("Table.same")
    @Replicated(group = "gets-same-product")
    public static class GetsSameProduct {
        @Inject
        @Named("same")
        List<String> names;

        @Write
        public void write() {
            names.clear();
        }
    }

    @Refused("is given a shared Set")
    @Replicated(group = "keeps-product")
    public static class KeepsProduct {
        transient Set<String> names;

        @Inject
        void keep(@Named("one") Set<String> given) {
            names = given;
        }

        @Write
        public void write() {}
    }

    @Refused("an interceptor")
    @Replicated(group = "intercepted")
    public static class Intercepted {
        @Inject
        Table table;

        @Write
        public void write() {
            table.counted();
        }
    }

    @Refused("a decorator")
    @Replicated(group = "decorated")
    public static class Decorated {
        @Inject
        Price price;

        @Write
        public void write() {
            price.cents();
        }
    }

    @Refused("Files.delete")
    @Replicated(group = "deletes-file")
    public static class DeletesFile {
        @Write
        public void write(String name) throws IOException {
            Files.delete(Path.of(name));
        }
    }

    @Replicated(group = "owns-part")
    public static class OwnsPart {
        @Inject
        Part part;

        @Snapshot
        void save(SnapshotOut out) {
            out.values("rows", String.class, part.copy());
        }

        @Restore
        void load(SnapshotIn in) {
            part.rows().clear();
            in.values("rows", String.class, part.rows());
        }

        @Write
        public void write() {
            part.rows().add("row");
        }

        public List<String> rows() {
            return part.copy();
        }
    }

    @Replicated(group = "owns-product")
    public static class OwnsProduct {
        @Inject
        @Named("each")
        Set<String> names;

        @Inject
        Logger log;

        @Write
        public void write() {
            names.clear();
            log.fine("cleared");
        }
    }

    @Replicated(group = "reads-shared")
    public static class ReadsShared {
        static final Map<String, Integer> RATES = new TreeMap<>(Map.of("a", 1));
        static final int[] STEPS = {1, 2};
        static final Random RANDOM = Replayable.random();
        static final Comparator<String> ORDER = Comparator.comparing(String::length);

        @Inject
        Table table;

        final Map<String, Integer> rates = new TreeMap<>(RATES);
        Basket basket = Basket.EMPTY;
        int total;

        @Write
        public void write(Size size) {
            for (int rate : RATES.values()) {
                total += rate * Size.values()[0].factor;
            }
            total += RATES.getOrDefault("a" + total, 0) + STEPS[total & 1] + RANDOM.nextInt(2);
            total += switch (size) {
                case SMALL -> 0;
                case LARGE -> basket.items().size();
            };
            basket = new Basket(table.copy().stream().sorted(ORDER).toList());
        }
    }

    static final class Lazy {
        static final List<String> NAMES = List.of("lazy");

        static {
            GLOBAL.addAll(NAMES);
        }

        private Lazy() {}
    }

    @Replicated(group = "names-lazy-class")
    public static class NamesLazyClass {
        @Write
        public int write() {
            return Lazy.NAMES.size();
        }
    }

    @ApplicationScoped
    public static class Cache {
        @Inject
        FillsCache source;

        private int first;

        @PostConstruct
        void fill() {
            first = source.count();
        }

        int first() {
            return first;
        }
    }

    @Refused("calls Cache.first()")
    @Replicated(group = "fills-cache")
    public static class FillsCache {
        @Inject
        Cache cache;

        private int count;

        @Write
        public void write() {
            count += cache.first();
        }

        public int count() {
            return count;
        }
    }

    @Replicated(group = "reactive")
    public static class Reactive {
        private int count;

        @Write
        public Uni<Integer> write() {
            return Uni.createFrom().item(1).map(step -> count += step);
        }
    }
}
