package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.BulkResult;
import io.muster.cdi.Bulk;
import io.muster.cdi.CallOptions;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.FileNotFoundException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Compares the exceptions of a plain object and of its replicated bean, on every kind of node. */
@Tag("slow")
class OrdinaryBugsTest {
    private static final int BUGS = 12;
    private static final int STANDBY = 3;
    private static final int CLIENT = 4;

    @TempDir
    Path directory;

    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused(String message, Throwable cause) {
            super(message, cause);
        }
    }

    @ApplicationScoped
    public static class Shows {
        private final Map<String, Integer> prices = new TreeMap<>();
        private int total;

        @Replicated
        public void book(int bug) {
            total += price(bug);
        }

        @Replicated
        public CompletionStage<Integer> bookLater(int bug) {
            return CompletableFuture.completedStage(total += price(bug));
        }

        @Replicated
        public int sell(int cents) {
            return total += cents;
        }

        public int quote(int bug) {
            return price(bug);
        }

        @SuppressWarnings({"AlwaysThrows", "InvalidPatternSyntax", "FormatString"}) // the bugs under test
        private int price(int bug) {
            Object text = "31.01.1980";
            return switch (bug) {
                case 0 -> prices.get("opera");
                case 1 -> LocalDate.parse("31.01.1980").getYear();
                case 2 -> (Integer) text;
                case 3 -> (new int[1])[bug];
                case 4 -> 1 / prices.size();
                case 5 -> Integer.parseInt("ten");
                case 6 -> Pattern.compile("[a").flags();
                case 7 -> String.format(Locale.ROOT, "%d", text).length();
                case 8 -> new ArrayList<Integer>().getFirst();
                case 9 -> BigDecimal.ONE.divide(new BigDecimal(3)).intValue();
                case 10 -> throw new UncheckedIOException(new FileNotFoundException("hall.txt"));
                default -> {
                    try {
                        yield price(1);
                    } catch (DateTimeParseException e) {
                        Refused refused = new Refused("no date", new Refused("inner", e));
                        refused.addSuppressed(new IllegalStateException("not closed"));
                        throw refused;
                    }
                }
            };
        }
    }

    /** Returns the class, the message and the frames down to the bean, of an exception and of its causes. */
    private static List<String> describe(Throwable thrown) {
        List<String> lines = new ArrayList<>();
        for (Throwable each = thrown; each != null; each = each.getCause()) {
            lines.add(each.getClass().getName() + ": " + each.getMessage());
            for (StackTraceElement frame : each.getStackTrace()) {
                lines.add(frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber());
                if (frame.getClassName().equals(Shows.class.getName())) {
                    break;
                }
            }
            Stream.of(each.getSuppressed())
                    .filter(IllegalStateException.class::isInstance)
                    .forEach(suppressed -> lines.add("suppressed " + suppressed));
        }
        return lines;
    }

    private static void compare(int bug, Throwable replicated) {
        assertEquals(describe(thrown(() -> new Shows().book(bug))), describe(replicated));
    }

    private static Throwable thrown(Executable call) {
        return assertThrows(RuntimeException.class, call);
    }

    private static void compareCalls(Shows shows, int bug) {
        Throwable written = thrown(() -> shows.book(bug));
        compare(bug, written);
        List<String> methods = Stream.of(written.getStackTrace())
                .map(StackTraceElement::getMethodName)
                .toList();
        assertTrue(methods.indexOf("price") < methods.indexOf("compareCalls"), methods::toString);

        compare(bug, thrown(() -> shows.quote(bug)));
        compare(bug, thrown(() -> CallOptions.key("bug" + bug).run(() -> shows.book(bug))));
        CompletableFuture<Integer> stage = shows.bookLater(bug).toCompletableFuture();
        compare(bug, assertThrows(CompletionException.class, stage::join).getCause());
    }

    @Test
    void everyNodeThrowsWhatThePlainMethodThrows() {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            cluster.useSmallSegments();
            cluster.startAll(Shows.class);
            cluster.properties.put("muster.release", "next");
            cluster.deploy(STANDBY, Shows.class);
            cluster.startClient(CLIENT, Shows.class);
            for (int node = 1; node <= CLIENT; node++) {
                Shows shows = cluster.on(node, Shows.class);
                Bulk bulk = new Bulk();
                for (int each = 0; each < BUGS; each++) {
                    int bug = each;
                    compareCalls(shows, bug);
                    bulk.add(() -> shows.book(bug));
                }
                BulkResult<Object> results = bulk.commit();
                for (int bug = 0; bug < BUGS; bug++) {
                    compare(bug, results.failure(bug).orElseThrow());
                }
                DateTimeParseException date =
                        assertInstanceOf(DateTimeParseException.class, thrown(() -> shows.book(1)));
                assertEquals("31.01.1980", date.getParsedString());

                int cents = 100 * node;
                assertEquals(100, CallOptions.key("sale").ignoringArguments().call(() -> shows.sell(cents)));
            }
        }
    }
}
