package io.muster.generated;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The source of a small application after some edits. Its till has one write for each way by which a rate can reach it.
 *
 * @param edits how often each part has been edited
 */
record ShopEdition(Map<Edit, Integer> edits) {
    static final ShopEdition FIRST = new ShopEdition(Map.of());

    private static final String HEAD = """
            package shop;
            import io.muster.Dropped;
            import io.muster.cdi.*;
            import jakarta.enterprise.context.*;
            import jakarta.enterprise.event.*;
            import jakarta.enterprise.inject.*;
            import jakarta.inject.*;
            import java.util.*;
            import org.eclipse.microprofile.config.inject.*;
            """;

    /** A part of the application, with the expression through which a write gets its rate, if it has one. */
    enum Edit {
        CODE("RATE"),
        HELPER("Helper.rate()"),
        PRODUCER("duty"),
        OBSERVER("quote()"),
        STATIC("Rates.current"),
        RESOURCE("Rates.read(\"/rules/application-fees.properties\")"),
        PACKAGED_CONFIGURATION("Rates.read(\"/application.properties\")"),
        PROPERTY("fee()"),
        PAGE(""),
        KEY_TYPE(""),
        MIGRATION("");

        static final List<Edit> RATES =
                Stream.of(values()).filter(edit -> !edit.expression.isEmpty()).toList();

        private final String expression;

        Edit(String expression) {
            this.expression = expression;
        }
    }

    ShopEdition with(Edit edit) {
        Map<Edit, Integer> all = new TreeMap<>(edits);
        all.merge(edit, 1, Integer::sum);
        return new ShopEdition(all);
    }

    /** Returns the variant of a part. There are only three, so that compiled classes can be reused. */
    int rate(Edit edit) {
        return 1 + edits.getOrDefault(edit, 0) % 3;
    }

    /** An odd stage migrates the prices into a new field. The next stage drops the old field. */
    private int stage() {
        return edits.getOrDefault(Edit.MIGRATION, 0);
    }

    /** Returns whether this edition may lack a place for a value that an earlier one has stored. */
    boolean mayLoseDataOf(ShopEdition earlier) {
        return stage() / 2 > (earlier.stage() + 1) / 2
                || (earlier.rate(Edit.KEY_TYPE) == 1 && rate(Edit.KEY_TYPE) != 1);
    }

    /** Returns whether a write has a closed reach, which is the same in an earlier edition. */
    boolean mustReplay(Edit write, ShopEdition earlier) {
        return (write == Edit.CODE || write == Edit.HELPER) && rate(write) == earlier.rate(write);
    }

    Map<String, String> properties() {
        return Map.of("shop.fee", "" + rate(Edit.PROPERTY));
    }

    Map<String, String> resources() {
        return Map.of(
                "rules/application-fees.properties", "" + rate(Edit.RESOURCE),
                "application.properties", "" + rate(Edit.PACKAGED_CONFIGURATION),
                "web/index.html", "" + rate(Edit.PAGE));
    }

    /** Returns the source of each class by its simple name. */
    Map<String, String> sources() {
        Map<String, String> all = new TreeMap<>(Map.of("Till", till(), "Stock", stock()));
        all.put("Helper", "class Helper { static int rate() { return " + rate(Edit.HELPER) + "; } }");
        all.put("Duty", """
                @Dependent public class Duty { @Produces @Named("duty") int duty() { return %s; } }
                """.formatted(rate(Edit.PRODUCER)));
        all.put("Surcharge", """
                @Dependent public class Surcharge { void add(@Observes Till.Quote quote) { quote.rate = %s; } }
                """.formatted(rate(Edit.OBSERVER)));
        all.put("Opening", """
                @Dependent public class Opening { void open(@Observes Startup event) { Rates.current = %s; } }
                """.formatted(rate(Edit.STATIC)));
        all.put("Rates", """
                class Rates {
                    static int current;
                    static int read(String name) {
                        try (var in = Rates.class.getResourceAsStream(name)) { return in.read() - '0'; }
                        catch (java.io.IOException e) { throw new IllegalStateException(e); }
                    }
                }
                """);
        all.replaceAll((name, body) -> HEAD + body);
        return all;
    }

    private static String forEachRate(Function<Edit, String> line) {
        return Edit.RATES.stream().map(line).collect(Collectors.joining("\n"));
    }

    private String till() {
        return """
                @Replicated public class Till {
                    public static class Quote { int rate; }
                    @Inject @Named("duty") int duty;
                    @Inject @ConfigProperty(name = "shop.fee") int fee;
                    @Inject Event<Quote> quotes;
                    private final List<Integer> sales = new ArrayList<>();
                    @DeterminismReviewed("all nodes have the same fee") private int fee() { return fee; }
                    private int quote() { Quote quote = new Quote(); quotes.fire(quote); return quote.rate; }
                    private String sell(int rate) { sales.add(rate); return "receipt " + this; }
                    @Read public String toString() { return sales.toString(); }
                    %s
                }
                """.formatted(forEachRate(edit -> "@Write public String sell" + edit + "() { return sell("
                + edit.expression.replace("RATE", "" + rate(edit)) + "); }"));
    }

    private String stock() {
        int newest = (stage() + 1) / 2;
        int oldest = stage() / 2;
        StringBuilder members = new StringBuilder();
        for (int i = oldest; i <= newest; i++) {
            members.append("private final List<Integer> prices" + i + " = new ArrayList<>();\n");
        }
        for (int i = 1; i <= newest; i++) {
            String move = "prices" + i + ".addAll(prices" + oldest + "); prices" + oldest + ".clear();";
            members.append("@Migrate(" + i + ") void migrate" + i + "() { " + (i > oldest ? move : "") + " }\n");
        }
        String dropped =
                IntStream.range(0, oldest).mapToObj(i -> "\"prices" + i + "\"").collect(Collectors.joining(","));
        return """
                @Replicated %s public class Stock {
                    public record Sku(String name) { public Sku { %s } }
                    private final Map<Sku, Integer> levels = new TreeMap<>(Comparator.comparing(Sku::name%s));
                    %s
                    @Write public String add(String name) {
                        prices%5$s.add(levels.merge(new Sku(name), 1, Integer::sum));
                        return "receipt " + this;
                    }
                    @Read public String toString() {
                        return levels.values().stream().sorted().toList() + " " + prices%5$s;
                    }
                }
                """.formatted(
                        oldest == 0 ? "" : "@Dropped({" + dropped + "})",
                        rate(Edit.KEY_TYPE) == 2 ? "name = name.toLowerCase(Locale.ROOT);" : "",
                        rate(Edit.KEY_TYPE) == 3 ? ", String.CASE_INSENSITIVE_ORDER" : "",
                        members,
                        newest);
    }
}
