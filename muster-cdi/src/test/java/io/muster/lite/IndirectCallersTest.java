package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Replayable;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import javax.tools.ToolProvider;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers that reach a replicated bean through other beans cost little, and keep their findings. */
@Tag("slow")
class IndirectCallersTest {
    private static final String HEAD = """
            import jakarta.enterprise.context.ApplicationScoped;
            import jakarta.inject.Inject;
            import java.util.*;
            import layers.p0.Layer0.*;
            @ApplicationScoped
            """;

    private static final String STORE = """
            public record Size(int count, java.time.Instant at) {}
            public static class Item { public String name; public List<String> tags = new ArrayList<>(); }
            public static class Rule { public void apply(Item item) {} }
            private final List<String> names = new ArrayList<>();
            private final Map<UUID, Item> items = new TreeMap<>();
            @io.muster.cdi.Replicated public int add(String name) { names.add(name); return names.size(); }
            @io.muster.cdi.Replicated public void save(UUID id, Item item) { items.put(id, item); }
            public List<String> names() { return names; }
            public Size size() { return new Size(names.size(), java.time.Instant.EPOCH); }
            public Item find(UUID id) { return items.get(id); }
            """;

    private static final String PASS_ITEMS = """
            public Item find(UUID id) { Item item = next.find(id); return item.tags.isEmpty() ? null : item; }
            public void save(UUID id, Item item) { next.save(id, item); }
            """;

    @Test
    void tenTimesTheBeansTakeAtMostTenTimesTheSteps(@TempDir Path directory) throws Exception {
        String method = "public int add(String name) { return List.of(next.add(name)).size(); }";
        assertLinear(directory, method, method);
    }

    @Test
    void recordsCrossInLinearSteps(@TempDir Path directory) throws Exception {
        String method = "public Size size() { Size size = next.size(); return new Size(size.count() + 1, size.at()); }";
        assertLinear(directory, method, method);
    }

    @Test
    void mutableObjectsCrossInLinearSteps(@TempDir Path directory) throws Exception {
        assertLinear(directory, PASS_ITEMS, PASS_ITEMS);
    }

    @Test
    void aChangeThatIsSavedDoesNotConcernTheCallers(@TempDir Path directory) throws Exception {
        String first = """
                @Inject io.muster.service.lock.Locks locks;
                public Item rename(UUID id, String name) {
                    try (var held = locks.lock("items").tryAcquire().orElseThrow()) {
                        Item item = next.find(id); item.name = name; next.save(id, item); return item;
                    }
                }
                """;
        assertLinear(directory, first, "public Item rename(UUID id, String name) { return next.rename(id, name); }");
    }

    @Test
    void aChangeOfACopyIsReportedFiftyBeansAway(@TempDir Path directory) throws Exception {
        String inner = PASS_ITEMS + "public List<String> names() { return next.names(); }";
        List<String> found = deploy(directory, 50, inner, inner, """
                public void clear() { next.names().clear(); }
                public void rename(UUID id) { next.find(id).name = "lost"; }
                public void store(UUID id) { Item item = new Item(); next.save(id, item); item.name = "late"; }
                """);
        assertEquals(
                List.of(
                        "error MUSTER-1134 Layer50.clear",
                        "error MUSTER-1134 Layer50.rename",
                        "error MUSTER-1134 Layer50.store"),
                found.stream().map(each -> each.substring(0, each.indexOf('('))).toList());
    }

    @Test
    void aSubclassThatOnlyOnePackageNamesIsChecked(@TempDir Path directory) throws Exception {
        String inner = "public void apply(UUID id, Rule rule) { next.apply(id, rule); }";
        String first = "public void apply(UUID id, Rule rule) { rule.apply(next.find(id)); }";
        String subclass =
                "public static class Erase extends Rule { public void apply(Item item) { item.name = null; } }";
        List<String> found = deploy(directory, 3, first, inner, inner + subclass);
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().startsWith("error MUSTER-1134 Layer3.apply("), found::toString);
    }

    @Test
    void longChainsOfHelpersInManyBeansDoNotOverflowTheStack(@TempDir Path directory) throws Exception {
        StringBuilder methods = new StringBuilder("public int add(String name) { return step0(name); }");
        for (int n = 0; n < 20; n++) {
            methods.append("private int step%s(String name) { return Optional.of(name).map(this::step%s).get(); }"
                    .formatted(n, n + 1));
        }
        methods.append("private int step20(String name) { return next.add(name); }");
        String all = methods.toString();
        // In a ring, the chain is long whichever bean the check takes first.
        String calls = all.replace("next.add(name)", "top.add(name) + next.add(name)");
        String first = "@Inject " + layer(70) + " top; " + calls;
        var start = new FutureTask<>(() -> deploy(directory, 70, first, all, all));
        // The stack of the test's own thread may be large enough to hide the fault.
        Thread.ofPlatform().stackSize(512 << 10).start(start);
        assertEquals(List.of(), start.get());
    }

    private static void assertLinear(Path directory, String first, String others) throws Exception {
        long few = steps(directory.resolve("few"), 5, first, others);
        long many = steps(directory.resolve("many"), 50, first, others);
        assertTrue(many > few && many <= 10 * few, few + " and " + many);
    }

    private static long steps(Path directory, int layers, String first, String others) throws Exception {
        try (Warnings log = new Warnings(Level.FINE)) {
            assertEquals(List.of(), deploy(directory, layers, first, others, others));
            return Long.parseLong(
                    log.with("the deployment check took").getFirst().replaceAll("\\D", ""));
        }
    }

    /** Deploys a chain of beans that ends in a replicated one, and returns the messages. Each has its own package. */
    private static List<String> deploy(Path directory, int layers, String first, String inner, String outermost)
            throws IOException, ClassNotFoundException {
        Files.createDirectories(directory);
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", directory.toString()));
        for (int n = 0; n <= layers; n++) {
            String methods = n == 1 ? first : n < layers ? inner : outermost;
            String body = n == 0 ? STORE : "@Inject " + layer(n - 1) + " next; " + methods;
            String source = "package layers.p%s; %s public class Layer%s { %s }".formatted(n, HEAD, n, body);
            arguments.add(Files.writeString(directory.resolve("Layer" + n + ".java"), source)
                    .toString());
        }
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()}, IndirectCallersTest.class.getClassLoader())) {
            Class<?>[] beans = new Class<?>[layers + 1];
            for (int n = 0; n <= layers; n++) {
                beans[n] = loader.loadClass(layer(n));
            }
            return DeploymentMessages.deploy(
                    () -> Container.with(Map.of(), weld -> weld.setClassLoader(loader), beans));
        }
    }

    private static String layer(int n) {
        return "layers.p" + n + ".Layer" + n;
    }

    public static class Badge {
        String name = "";
    }

    @ApplicationScoped
    public static class Shelf {
        private final Badge badge = new Badge();
        private int count;

        @Replicated
        public int add() {
            badge.name = LocalDate.now(Replayable.clock()).toString();
            return ++count;
        }

        public Badge badge() {
            return badge;
        }
    }

    public static class Step {
        void apply(Shelf shelf) {}
    }

    public static class Rename extends Step {
        @Override
        void apply(Shelf shelf) {
            shelf.badge().name = "subclass";
        }
    }

    public static final class Task implements Consumer<Shelf> {
        @Override
        public void accept(Shelf shelf) {
            shelf.badge().name = "task";
        }
    }

    public static class Today {
        @Override
        public String toString() {
            return LocalDate.now(ZoneId.systemDefault()).toString();
        }
    }

    /** Has no finding of its own. */
    @ApplicationScoped
    public static class Tools {
        @Inject
        Shelf shelf;

        private Step step = new Step();

        public int add() {
            return shelf.add();
        }

        public Supplier<Badge> reader() {
            return () -> shelf.badge();
        }

        public Consumer<Shelf> task() {
            return new Task();
        }

        public void run(Consumer<Shelf> task) {
            task.accept(shelf);
        }

        public void plan(Step next) {
            step = next;
        }

        public void runPlan() {
            step.apply(shelf);
        }

        public void collect(Step next, List<Step> steps) {
            steps.add(next);
        }

        public String describe(Object value) {
            return value.toString();
        }
    }

    @ApplicationScoped
    public static class Front {
        @Inject
        Tools tools;

        @Inject
        Shelf shelf;

        public void errorOfAReturnedLambda() {
            tools.reader().get().name = "returned";
        }

        public void errorOfAReturnedObject() {
            tools.task().accept(shelf);
        }

        public void errorOfAPassedLambda() {
            tools.run(target -> target.badge().name = "passed");
        }

        public void errorOfAPassedObject(Task task) {
            tools.run(task);
        }

        public void errorOfAField(Step step) {
            tools.plan(step);
            tools.runPlan();
        }

        public void errorOfAFilledArgument(Step step) {
            List<Step> steps = new ArrayList<>();
            tools.collect(step, steps);
            steps.getFirst().apply(shelf);
        }

        public LocalDate warningOfTheZone() {
            return LocalDate.now(ZoneId.systemDefault()).plusDays(tools.add());
        }

        public String warningOfTheZoneInAText() {
            return tools.describe(new Today()) + tools.add();
        }

        @Retry
        public int warningOfTheRole() {
            return tools.add();
        }

        public Uni<Integer> warningOfAPipeline() {
            return Uni.createFrom().item(() -> tools.add()).onFailure().retry().atMost(2);
        }

        public CompletableFuture<Integer> warningOfASecondAttempt() {
            return CompletableFuture.completedFuture(tools.add())
                    .exceptionallyCompose(failure -> CompletableFuture.completedFuture(tools.add()));
        }

        public int adds() {
            return tools.add();
        }
    }

    @Test
    void whatNoSingleMethodShowsIsReported() {
        assertNamesHold(Shelf.class, Tools.class, Front.class);
    }

    public static class Card {
        String name = "";
        transient String label = "";

        @DELETE
        public void erase() {
            name = "";
        }
    }

    public static class Note {
        Object extra = "";
    }

    @ApplicationScoped
    public static class Cards {
        private final List<Note> notes = new ArrayList<>();
        private final List<Card> cards = new ArrayList<>();
        private final Map<String, Object> values = new TreeMap<>();
        private Long total = 1000L;

        public Card first() {
            return cards.getFirst();
        }

        public Long total() {
            return total;
        }

        @Replicated
        public void save(Card card) {
            cards.add(card);
        }

        @Replicated
        public void attach(Note note) {
            notes.add(note);
        }

        @Replicated
        public void saveAll(List<Card> more) {
            cards.addAll(more);
        }

        @Replicated
        public Card number(Card card) {
            card.name = "card " + ++total;
            return card;
        }

        @Replicated
        public void label() {
            cards.getFirst().label = "first";
        }

        @Replicated
        public void put(Object value) {
            values.put("key", value);
        }

        @Replicated
        public Uni<Integer> count() {
            return Uni.createFrom().item(cards.size());
        }
    }

    @ApplicationScoped
    public static class Relay {
        private final List<Card> drafts = new ArrayList<>();
        private Card spare = new Card();

        @Inject
        Cards cards;

        @Inject
        Echo echo;

        public Card first() {
            return cards.first();
        }

        public Long total() {
            return cards.total();
        }

        public void collect(List<Card> into) {
            into.add(cards.first());
        }

        public void save(Card card) {
            cards.save(card);
        }

        public void attach(Note note) {
            cards.attach(note);
        }

        public void saveAndRename(Card saved, Card renamed) {
            cards.save(saved);
            renamed.name = "other";
        }

        public Card number(Card card) {
            return cards.number(card);
        }

        public void put(Object value) {
            cards.put(value);
        }

        public Uni<Integer> count() {
            return cards.count().map(count -> count + 1);
        }

        public void rename(Card card) {
            card.name = "renamed";
        }

        public void draft(Card card) {
            drafts.add(card);
        }

        public void flush() {
            cards.saveAll(drafts);
        }

        public Card same(Card card) {
            return card;
        }

        @SuppressWarnings("ReferenceEquality") // the mistake that the check must find
        public boolean isSame(Object left, Object right) {
            return left == right;
        }

        public Card find(int tries) {
            return tries > 0 ? echo.again(tries - 1) : cards.first();
        }

        public void errorOfTheOtherHalf(int tries) {
            echo.errorOfOneHalf(tries);
        }

        /** The assignment ends the filter's analysis early. With two ways back, the order of the methods is free. */
        public void errorAfterAnAssignment(int tries) {
            if (tries > 0) {
                echo.errorOfAWayBack(tries - 1);
                echo.errorOfAnotherWayBack(tries - 1);
            }
            spare = new Card();
            cards.first().name = spare.name;
        }
    }

    /** Forms a cycle with {@link Relay}. */
    @ApplicationScoped
    public static class Echo {
        @Inject
        Relay relay;

        public Card again(int tries) {
            return relay.find(tries);
        }

        public void errorOfOneHalf(int tries) {
            if (tries > 0) {
                relay.errorOfTheOtherHalf(tries - 1);
            }
            relay.first().name = "half";
        }

        public void errorOfAWayBack(int tries) {
            relay.errorAfterAnAssignment(tries);
        }

        public void errorOfAnotherWayBack(int tries) {
            relay.errorAfterAnAssignment(tries);
        }
    }

    @ApplicationScoped
    public static class Desk {
        @Inject
        Relay relay;

        @Inject
        Echo echo;

        public Card beginsTheCycle() {
            return relay.find(1);
        }

        public void errorInACycle() {
            echo.again(1).name = "cycle";
        }

        public void errorOfACallee() {
            relay.rename(relay.first());
        }

        public void errorOfAnAlias() {
            relay.same(relay.first()).name = "alias";
        }

        public void errorOfAnElement() {
            List<Card> cards = new ArrayList<>();
            relay.collect(cards);
            cards.getFirst().name = "element";
        }

        public void errorOfALaterCallee() {
            Card card = new Card();
            relay.save(card);
            relay.rename(card);
        }

        public void errorOfTwoParameters() {
            Card card = new Card();
            relay.saveAndRename(card, card);
        }

        public String errorOfAFilledArgument() {
            Card card = new Card();
            relay.number(card);
            return card.name;
        }

        public boolean errorOfALookup(Card card) {
            return List.of(relay.first()).contains(card);
        }

        public boolean warningOfABox(Long total) {
            return relay.isSame(relay.total(), total);
        }

        public void warningOfAKeptCopy() {
            relay.draft(relay.first());
        }

        public void warningOfAField() {
            Card card = new Card();
            relay.draft(card);
            relay.flush();
            card.name = "late";
        }

        public String warningOfATransientField() {
            return relay.first().label;
        }

        public void warningOfAnUntypedValue() {
            relay.put(new Card());
        }

        public Uni<Integer> warningOfAnEagerWrite(Uni<String> check) {
            return check.replaceWith(relay.count());
        }

        public void warningOfAnUntypedField() {
            Note note = new Note();
            note.extra = new Card();
            relay.attach(note);
        }

        @jakarta.ws.rs.Path("first")
        public Card errorOfALocator() {
            return relay.first();
        }

        public void errorRenamesAndSaves() {
            Card card = relay.first();
            relay.rename(card);
            relay.save(card);
        }
    }

    @Test
    void copiesAreFollowedThroughOtherBeans() {
        assertNamesHold(Cards.class, Relay.class, Echo.class, Desk.class);
    }

    public static class Preview {
        void finish(Editor editor, Card card) {}
    }

    public static class Commit extends Preview {
        @Override
        void finish(Editor editor, Card card) {
            editor.save(card);
        }
    }

    /** Has no finding of its own. */
    @ApplicationScoped
    public static class Editor {
        private final Card draft = new Card();

        @Inject
        Locks locks;

        @Inject
        Cards cards;

        public void save(Card card) {
            cards.save(card);
        }

        public void numberDraft() {
            cards.number(draft);
        }

        public String draftName() {
            return draft.name;
        }

        /** Without the lock, the filter would select the callers for saving what was read. */
        public void edit(Preview mode) {
            try (Held _ = locks.lock("cards").tryAcquire().orElseThrow()) {
                Card card = cards.first();
                card.name = "edited";
                mode.finish(this, card);
            }
        }

        public void move(Cards target) {
            try (Held _ = locks.lock("cards").tryAcquire().orElseThrow()) {
                Card card = cards.first();
                card.name = "moved";
                target.save(card);
            }
        }

        public Long total() {
            return cards.total();
        }

        @SuppressWarnings("ReferenceEquality") // the mistake that the check must find
        public boolean isSame(Object left, Card right) {
            return left == right;
        }
    }

    @ApplicationScoped
    public static class Screen {
        @Inject
        Editor editor;

        public String errorOfAFilledField() {
            editor.numberDraft();
            return editor.draftName();
        }

        public void errorOfABaseClass() {
            editor.edit(new Preview());
        }

        public void errorOfAPlainInstance() {
            editor.move(new Cards());
        }

        public boolean errorOfAValueOnTheLeft(Card card) {
            return editor.isSame(editor.total(), card);
        }
    }

    @Test
    void whatOnlyTheCallerDecidesIsReported() {
        assertNamesHold(Cards.class, Editor.class, Screen.class);
    }

    @ApplicationScoped
    public static class Tally {
        static final List<String> NAMES = new ArrayList<>();

        @Replicated
        public void add(String name) {
            NAMES.add(name);
        }
    }

    @ApplicationScoped
    public static class Viewer {
        public int size() {
            return Tally.NAMES.size();
        }
    }

    @Test
    void aResultFromAStaticFieldNeedsNoCall() {
        List<String> found = DeploymentMessages.deploy(() -> Container.of(Tally.class, Viewer.class));
        assertTrue(found.stream().anyMatch(each -> each.contains("MUSTER-1129 Viewer.size(")), found::toString);
    }
}
