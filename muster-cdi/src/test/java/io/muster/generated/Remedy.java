package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

/** A mistake in the program of {@link RemediesTest}, the message that it gets, and the edit that this message names. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum Remedy {
    TIMER(
            1147,
            "@ClusterScheduled(every",
            "",
            "@Replicated public void add(String name) { log.add(name); } public void sweep() { "
                    + "log.remove(\"old\"); } @PostConstruct void start() { "
                    + "CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(this::sweep); "
                    + "}",
            "long end = System.nanoTime() + 9_000_000_000L; while (store.log().contains(\"old\") &&"
                    + " System.nanoTime() < end) { Thread.yield(); } store.add(name); if "
                    + "(name.equals(\"old\")) { return \"\"; }",
            "public void sweep",
            "@Replicated @ClusterScheduled(every = \"1s\") public void sweep",
            "CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(this::sweep);",
            ""),
    LISTENER(
            1147,
            "in a bean that is not replicated",
            "final List<Runnable> all = new ArrayList<>(); void listen(Runnable it) { "
                    + "all.add(it); } void fire() { all.forEach(Runnable::run); }",
            "@Inject Other other; @PostConstruct void start() { other.listen(this::ring); } "
                    + "@Replicated public void ring() { log.add(\"ring\"); }",
            "store.log(); other.fire();",
            "other.listen(this::ring);",
            "",
            "public String apply",
            "@PostConstruct void start() { other.listen(store::ring); } public String apply"),
    SHARED_STATE(
            1147,
            "Pass a copy",
            "",
            "static List<String> first; @PostConstruct void start() { first = log; } @Replicated "
                    + "public void add(String name) { log.add(name); }",
            "store.add(name);",
            "first = log",
            "first = List.copyOf(log)"),
    STORED_BEAN(
            1137,
            "pass the bean to the methods",
            "int price() { return 2; }",
            "static class Line { Other prices; int total() { return prices.price(); } } private "
                    + "final List<Line> lines = new ArrayList<>(); @Inject Other other; @Replicated public "
                    + "void add(String name) { Line line = new Line(); line.prices = other; "
                    + "lines.add(line); log.add(\"\" + lines.getFirst().total()); }",
            "store.add(name);",
            "Other prices; int total()",
            "int total(Other prices)",
            "line.prices = other;",
            "",
            ".total()",
            ".total(other)"),
    SEED(
            1136,
            "@PostConstruct method of the replicated bean",
            "@Inject Store store; @PostConstruct void seed() { store.add(\"first\"); } void use() " + "{}",
            "@Replicated public void add(String name) { log.add(name); }",
            "other.use(); store.add(name);",
            "store.add(\"first\");",
            "",
            "@Replicated public void add",
            "@PostConstruct void seed() { log.add(\"first\"); } @Replicated public void add"),
    SETTING(
            1128,
            "@Inject @ConfigProperty",
            "",
            "int limit = "
                    + "org.eclipse.microprofile.config.ConfigProvider.getConfig().getValue(\"shop.limit\", "
                    + "Integer.class); @Replicated public void add(String name) { if (log.size() < limit) {"
                    + " log.add(name); } }",
            "store.add(name);",
            "int limit = "
                    + "org.eclipse.microprofile.config.ConfigProvider.getConfig().getValue(\"shop.limit\", "
                    + "Integer.class)",
            "@Inject @ConfigProperty(name = \"shop.limit\") int limit"),
    IDENTITY(
            1135,
            "equals and hashCode",
            "",
            "private final Map<String, Item> items = new TreeMap<>(); public Item find(String "
                    + "name) { return items.get(name); } @Replicated public void add(String name) { "
                    + "items.computeIfAbsent(name, any -> new Item()).name = name; } @Replicated public "
                    + "void drop(Item item) { log.add(\"\" + items.remove(item.name, item)); }",
            "store.add(name); store.drop(store.find(name));",
            "/* item */",
            "public boolean equals(Object it) { return it instanceof Item item && "
                    + "item.name.equals(name); } public int hashCode() { return name.hashCode(); }"),
    KEPT_RESULT(
            1134,
            "Keep its id",
            "@Inject Store store; Item mine; void keep(String name) { mine = store.find(name); } "
                    + "int uses() { return mine.uses; }",
            "private final Map<String, Item> items = new TreeMap<>(); public Item find(String "
                    + "name) { return items.get(name); } @Replicated public void add(String name) { "
                    + "items.computeIfAbsent(name, any -> new Item()).name = name; } @Replicated public "
                    + "void use(String name) { items.get(name).uses++; }",
            "store.add(name); other.keep(name); store.use(name); if (other.uses() > 1) { return " + "\"again\"; }",
            "Item mine",
            "String mine",
            "mine = store.find(name)",
            "mine = name",
            "mine.uses",
            "store.find(mine).uses"),
    CHANGED_RESULT(
            1134,
            "Make the change in a @Replicated method",
            "",
            "private final Map<String, Item> items = new TreeMap<>(); public Item find(String "
                    + "name) { return items.get(name); } @Replicated public void add(String name) { "
                    + "items.computeIfAbsent(name, any -> new Item()).name = name; } ",
            "store.add(name); store.find(name).uses++; if (store.find(name).uses > 1) { return " + "\"again\"; }",
            "store.find(name).uses++",
            "store.use(name)",
            "public Item find",
            "@Replicated public void use(String name) { items.get(name).uses++; } public Item " + "find"),
    SET_OF(
            1122,
            "Use List.of",
            "",
            "static final Collection<String> STEPS = Set.of(\"pick\", \"pack\"); @Replicated public "
                    + "void add(String name) { for (String step : STEPS) { log.add(name + step.substring(0,"
                    + " 1)); } }",
            "store.add(name);",
            "Set.of(",
            "List.of("),
    ENUM_KEYS(
            1122,
            "LinkedHashMap",
            "",
            "private final Map<Color, String> names = new HashMap<>(); @Replicated public void "
                    + "add(String name) { names.put(Color.RED, name); log.addAll(names.values()); }",
            "store.add(name);",
            "new HashMap",
            "new LinkedHashMap"),
    ENUM_HASH(
            1122,
            "Hash the name of an enum",
            "",
            "@Replicated public void add(String name) { log.add(name + Objects.hash(name, " + "Color.RED) * 0); }",
            "store.add(name);",
            "Color.RED)",
            "Color.RED.name())"),
    ZONE(
            1122,
            "setTimeZone",
            "",
            "@Replicated public void add(String name) { var format = new "
                    + "java.text.SimpleDateFormat(\"ss\", Locale.ROOT); log.add(format.format(new Date(0))); "
                    + "}",
            "store.add(name);",
            "log.add(",
            "format.setTimeZone(TimeZone.getTimeZone(\"UTC\")); log.add("),
    LOCALE(
            1122,
            "toUpperCase(Locale.ROOT)",
            "",
            "@Replicated public void add(String name) { log.add(name.toUpperCase()); }",
            "store.add(name);",
            "toUpperCase()",
            "toUpperCase(Locale.ROOT)"),
    CLOCK(
            1121,
            "Replayable.now()",
            "",
            "@Replicated public void add(String name) { log.add(name + " + "Instant.now().isAfter(Instant.MIN)); }",
            "store.add(name);",
            "Instant.now()",
            "Replayable.now()"),
    RANDOM_ID(
            1121,
            "Replayable.randomUUID()",
            "",
            "@Replicated public void add(String name) { log.add(name + " + "UUID.randomUUID().version()); }",
            "store.add(name);",
            "UUID.randomUUID()",
            "Replayable.randomUUID()"),
    REVIEW(
            1122,
            "@DeterminismReviewed(\"MUSTER-1122: why\")",
            "",
            "@Replicated public void add(String name) { log.add(System.getProperty(\"shop.absent\"," + " name)); }",
            "store.add(name);",
            "@Replicated",
            "@DeterminismReviewed(\"MUSTER-1122: why\") @Replicated"),
    STATIC_COUNTER(
            1128,
            "remove static",
            "",
            "static int count; @Replicated public void add(String name) { log.add(name + " + "++count); }",
            "store.add(name);",
            "static int count",
            "int count"),
    UNMARKED_WRITE(
            1120,
            "Annotate it with @Replicated",
            "",
            "@Replicated public void clear() { log.clear(); } public void add(String name) { " + "log.add(name); }",
            "store.add(name);",
            "public void add",
            "@Replicated public void add"),
    SPLIT(
            1122,
            "into a bean of their own",
            "",
            "@Replicated public void add(String name) { log.add(name + " + "Files.exists(Path.of(\"absent\"))); }",
            "store.add(name);",
            "class Other {",
            "class Other { private final List<String> log = new ArrayList<>(); @Replicated public"
                    + " void put(String text) { log.add(text); } public List<String> all() { return log; }",
            "class Store { private final List<String> log = new ArrayList<>(); @Replicated",
            "class Store { @Inject Other state;",
            "log.add(name",
            "state.put(name",
            "log() { return log;",
            "log() { return state.all();"),
    PASSWORD(
            1148,
            "Hash it in the caller",
            "",
            "static String hash(String text) { try { return HexFormat.of().formatHex(java.securit"
                    + "y.MessageDigest.getInstance(\"SHA-256\").digest(text.getBytes(java.nio.charset.Standar"
                    + "dCharsets.UTF_8))); } catch (java.security.NoSuchAlgorithmException e) { throw new "
                    + "AssertionError(e); } } @Replicated public void add(String password) { "
                    + "log.add(hash(password)); }",
            "store.add(name);",
            "log.add(hash(password))",
            "log.add(password)",
            "store.add(name)",
            "store.add(Store.hash(name))");

    final String code;
    final String advice;
    final String other;
    final String store;
    final String call;
    private final List<String> edits;

    /** Takes the members of the two beans, the statements of the caller, and pairs of a text and its replacement. */
    Remedy(int number, String advice, String other, String store, String call, String... edits) {
        this.code = "MUSTER-" + number;
        this.advice = advice;
        this.other = other;
        this.store = store;
        this.call = call;
        this.edits = List.of(edits);
    }

    boolean stops() {
        return this != PASSWORD;
    }

    String edit(String source) {
        String edited = source;
        for (int i = 0; i < edits.size(); i += 2) {
            assertTrue(edited.contains(edits.get(i)), edits.get(i));
            edited = edited.replace(edits.get(i), edits.get(i + 1));
        }
        return edited;
    }
}
