package io.muster.generated;

import java.util.SplittableRandom;

/**
 * The choices from which {@link ProgramSource} writes one bean and its caller.
 *
 * @param seed the seed of the choices, which also names the package
 */
record Program(long seed, Shape shape, Role role, Flow flow, Seeds seeds, Stored stored, Mistake mistake) {
    /** Where the write is declared, and how the caller reaches it. */
    record Shape(Hierarchy hierarchy, View view, Style style, String visibility, boolean overloaded) {}

    /** Where the id of an item comes from, how it reaches the state, and what else the call uses. */
    record Flow(Source source, Way way, Collaborator collaborator, Background background) {}

    /**
     * Code that runs without a call: a statement for the {@code @PostConstruct} method of the bean, and one for that of
     * its caller. Its action {@code $act} changes the state only by mistake.
     */
    enum Background {
        TIMER("CompletableFuture.delayedExecutor(1, TimeUnit.DAYS).execute(() -> $act);", ""),
        INNER_TASK(
                "CompletableFuture.delayedExecutor(1, TimeUnit.DAYS)"
                        + ".execute(new TimerTask() { public void run() { $act; } });",
                ""),
        THREAD("Thread.ofVirtual().unstarted(() -> $act);", ""),
        LISTENER("ids.listen(() -> $act);", ""),
        STATIC_HOOK("Ids.hook = () -> $act;", ""),
        STARTUP("", "$act;");

        final String inBean;
        final String inCaller;

        Background(String inBean, String inCaller) {
            this.inBean = inBean;
            this.inCaller = inCaller;
        }
    }

    enum Hierarchy {
        OWN,
        PUBLIC_BASE,
        HIDDEN_BASE,
        HIDDEN_CONCRETE_BASE,
        GENERIC_BASE,
        HIDDEN_GENERIC_BASE,
        GENERIC_OVERRIDE
    }

    enum View {
        CLASS,
        BASE,
        INTERFACE,
        GENERIC_INTERFACE,
        COVARIANT_INTERFACE,
        DEFAULT_WRITE,
        METHOD_REFERENCE
    }

    enum Style {
        METHOD,
        CLASS,
        STEREOTYPE
    }

    enum Role {
        NONE,
        SINGLETON,
        RESOURCE,
        OBSERVER,
        GAUGE,
        INTERCEPTED
    }

    enum Seeds {
        NONE,
        CONSTANT,
        CONSTRUCTOR,
        CALLBACK
    }

    /** An expression that differs between nodes, and its replacement. */
    enum Source {
        UUIDS("UUID.randomUUID()", "io.muster.Replayable.randomUUID()"),
        INSTANTS("Instant.now()", "io.muster.Replayable.now()"),
        NUMBERS("new Random().nextLong()", "io.muster.Replayable.random().nextLong()"),
        TICKS("System.nanoTime()", "7L");

        final String local;
        final String replicated;

        Source(String local, String replicated) {
            this.local = local;
            this.replicated = replicated;
        }
    }

    /** Statements that give {@code item} the id {@code $id}. {@code Ids} and {@code Stamp} have that expression too. */
    enum Way {
        FIELD("item.id = $id;"),
        SETTER("item.setId($id);"),
        FLUENT("item.self().setId($id);"),
        HELPER_RESULT("item.setId(Ids.next());"),
        HELPER_ARGUMENT("Ids.fill(item);"),
        INJECTED("ids.stamp(item);"),
        LAMBDA("Consumer<Item> fill = each -> each.setId($id); fill.accept(item);"),
        CAPTURE("Runnable fill = () -> item.setId($id); fill.run();"),
        METHOD_REFERENCE("Supplier<String> next = Ids::next; item.setId(next.get());"),
        BOUND_REFERENCE("Optional.of($id).ifPresent(item::setId);"),
        FOR_EACH("List.of(item).forEach(Ids::fill);"),
        ARRAY("String[] box = new String[1]; Ids.fill(box); item.setId(box[0]);"),
        BUILDER("StringBuilder text = new StringBuilder(); text.append($id); item.setId(text.toString());"),
        NESTED_LIST("item.tags().add($id);"),
        DEFAULT_METHOD("Stamp stamp = new Stamp() {}; stamp.apply(item);");

        final String code;

        Way(String code) {
            this.code = code;
        }
    }

    /** A further state field {@code more}, the statement that changes it, and the expression that shows it. */
    enum Stored {
        COUNTER("int more", "more++;", "more"),
        SECOND_INDEX("List<Item> more = new ArrayList<>()", "more.add(item);", "more"),
        PROPERTIES(
                "Properties more = new Properties()", "more.setProperty(item.name, \"set\");", "new TreeMap<>(more)"),
        CHECKED("List<Code> more = new ArrayList<>()", "more.add(new Code(item.name));", "more"),
        OPEN_INTERFACE("List<Price> more = new ArrayList<>()", "more.add(new Flat(more.size()));", "more"),
        CHILD("Folder more = new Folder()", "more.add();", "more");

        final String field;
        final String change;
        final String shown;

        Stored(String field, String change, String shown) {
            this.field = field;
            this.change = change;
            this.shown = shown;
        }
    }

    enum Mistake {
        NONE,
        LOCAL_VALUE,
        STATIC_STATE,
        STATIC_IN_HELPER,
        UNMARKED_WRITE,
        HELPER_CALLS_WRITE,
        DEFAULT_CALLS_WRITE,
        CHANGED_RESULT,
        RETURNED_RESULT,
        COLLABORATOR_IN_WRITE,
        READ_ARGUMENT,
        IDENTITY,
        BACKGROUND_CHANGE
    }

    static Program of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        View view = pick(random, View.values());
        String visibility = view == View.CLASS || view == View.BASE
                ? pick(random, new String[] {"public", "protected", ""})
                : "public";
        Shape shape = new Shape(
                pick(random, Hierarchy.values()), view, pick(random, Style.values()), visibility, random.nextBoolean());
        Mistake mistake = switch (random.nextInt(8)) {
            case 0 -> Mistake.LOCAL_VALUE;
            case 3 -> random.nextBoolean() ? Mistake.COLLABORATOR_IN_WRITE : Mistake.BACKGROUND_CHANGE;
            case 1, 2 -> pick(random, Mistake.values());
            default -> Mistake.NONE;
        };
        return new Program(
                seed,
                shape,
                pick(random, Role.values()),
                new Flow(
                        pick(random, Source.values()),
                        pick(random, Way.values()),
                        pick(random, Collaborator.values()),
                        pick(random, Background.values())),
                pick(random, Seeds.values()),
                pick(random, Stored.values()),
                mistake);
    }

    private static <T> T pick(SplittableRandom random, T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns the name of the class that encloses all others, and is the caller. */
    String caller() {
        return "shop.p" + seed + ".Caller";
    }

    String bean() {
        return "Store" + seed;
    }
}
