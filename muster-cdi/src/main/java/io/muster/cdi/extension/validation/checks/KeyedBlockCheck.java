package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.codes.DeploymentErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the block of a key that certainly writes twice (problem 1155), or in a callback that the key cannot reach
 * (1156).
 *
 * @param intercepted whether an interceptor runs the whole method in such a block
 * @param propagated whether that block also reaches the callbacks of Mutiny and of managed executors
 */
record KeyedBlockCheck(
        DataFlow flow, String where, boolean intercepted, boolean propagated, Severity certain, Problems problems) {
    /** The calls that certainly need the key. Other calls of services may have a key of their own. */
    private static final Pattern TAKES_KEY = Pattern.compile("io/muster/(cdi/Bulk\\.commit(Async)?\\(.*|service/\\w+/("
            + "ReplicatedCounter\\.(increment\\(|add\\(J\\)|set\\(|compareAndSet\\().*"
            + "|ReplicatedQueue\\.(add\\(Ljava/lang/Object;\\)|addAll\\().*"
            + "|Replicated(Map|Multimap|Set|List|PriorityQueue|Ref|Once)\\.(put\\w*|add\\w*|set|remove|clear)\\(.*"
            + "|ReplicatedMap\\.(merge|compute|computeIfPresent)\\(.*"
            + "|Jobs\\.enqueue\\(.*|JobType\\.(enqueue\\(Ljava/lang/Object;\\)|reschedule\\().*"
            + "|DurableTopic\\.publish.*|Workflow\\w+\\.signal\\(Ljava/lang/String;Ljava/lang/Object;\\).*))");

    private static final String STAGE = "java/util/concurrent/Complet(ableFuture|ionStage)";
    private static final String MUTINY = "io/smallrye/mutiny/(groups/)?Uni\\w*";
    private static final Pattern PIPELINE = Pattern.compile(STAGE + "|" + MUTINY);
    private static final Pattern RETURNS_PIPELINE = Pattern.compile(".*\\)L(" + PIPELINE + ");");

    /** The operators that run their callback whenever the steps before it succeed. */
    private static final Pattern CONTINUES = Pattern.compile(STAGE
            + "\\.(then(Apply|Accept|Run|Compose)|whenComplete|handle)(Async)?"
            + "|io/muster/service/entity/EntityRef\\.(call|tell)"
            + "|io/smallrye/mutiny/(Uni\\.(chain|flatMap|map|call|invoke)"
            + "|groups/UniOnItem\\.(transform|transformToUni|call|invoke)|groups/UniCreate\\.(item|deferred))");

    /** The calls that run a callback on another thread. */
    private static final Pattern HANDS_OVER = Pattern.compile("[\\w/]+\\.(supplyAsync|runAsync)"
            + "|(java/util/concurrent|jakarta/enterprise/concurrent|org/eclipse/microprofile/context)"
            + "/\\w*(Executor|ExecutorService|ForkJoinPool)\\.(execute|submit|schedule)"
            + "|java/lang/Thread(\\$Builder[$\\w]*)?\\.(start|startVirtualThread|<init>)");

    private static final Pattern PROPAGATES =
            Pattern.compile("(" + MUTINY + "|org/eclipse/microprofile/context/\\w+)\\..*");

    private record Write(Site site, String name) {}

    /** Returns whether an interceptor's method proceeds inside the block of a key. */
    static boolean proceedsWithKey(DataFlow interceptor) {
        Sites sites = interceptor.sites();
        OptionBlocks blocks = new OptionBlocks(sites);
        return sites.using(use -> is(use, "jakarta/interceptor/InvocationContext\\.proceed"))
                // A method reference is the argument of the call that follows it.
                .map(site -> sites.around(site).get(site.index()).lambda() == null
                        ? site.path()
                        : sites.using(OptionBlocks::isBlock)
                                .filter(block -> block.chain().equals(site.chain()) && block.index() > site.index())
                                .findFirst()
                                .orElse(site)
                                .path())
                .anyMatch(path -> {
                    int block = blocks.innermost(path);
                    return block >= 0 && blocks.kind(path.get(block)) == OptionBlocks.Kind.KEYED;
                });
    }

    void run() {
        Sites sites = flow.sites();
        OptionBlocks blocks = new OptionBlocks(sites);
        if (!intercepted && sites.using(OptionBlocks::isBlock).findAny().isEmpty()) {
            return;
        }
        Map<List<Site>, Write> firsts = new HashMap<>();
        for (Write write : writes()) {
            List<Site> path = write.site.path();
            int block = blocks.innermost(path);
            if (write.site.chain().reviewed()
                    || !(block < 0 ? intercepted : blocks.kind(path.get(block)) == OptionBlocks.Kind.KEYED)) {
                continue;
            }
            if (path.stream()
                    .skip(block + 1L)
                    .anyMatch(step -> losesKey(step, write)
                            && !(propagated && block < 0 && is(flow.sites().use(step), PROPAGATES)))) {
                report(
                        DeploymentErrors.WRITE_BEYOND_KEY,
                        write,
                        "calls " + write.name + " in a callback that the key of its block cannot reach, so a repeated"
                                + " request applies it again. Put CallOptions.key(key) around the write itself, or"
                                + " wait for the other thread and write afterwards");
            } else if (IntStream.range(block + 1, path.size()).allMatch(at -> alwaysLeadsOn(path, at, write))) {
                Write first = firsts.putIfAbsent(path.subList(0, block + 1), write);
                if (first != null && !first.site.equals(write.site)) {
                    report(
                            DeploymentErrors.SECOND_WRITE,
                            write,
                            "calls " + first.name + " and " + write.name + " under one key, which covers one write."
                                    + " Combine both in one write or in a workflow, give each its own key, or call one"
                                    + " inside CallOptions.withoutKey()");
                }
            }
        }
    }

    private List<Write> writes() {
        List<Write> writes = new ArrayList<>();
        flow.trace().calls.stream()
                .filter(call -> call.effect().write())
                .forEach(call -> writes.add(new Write(call.site(), call.effect().where())));
        // The analysis does not know which reference of an entity has a key of its own.
        boolean ownKeys = flow.sites()
                .using(use -> is(use, "io/muster/service/entity/EntityRef\\.key"))
                .findAny()
                .isPresent();
        Predicate<ClassFile.Use> needsKey =
                use -> TAKES_KEY.matcher(use.owner() + "." + use.method()).matches()
                        || (!ownKeys
                                && CallTable.isPersisted(use, flow.application().bean()));
        flow.sites().using(needsKey).forEach(site -> Optional.ofNullable(
                        flow.sites().use(site))
                .filter(needsKey)
                .ifPresent(
                        use -> writes.add(new Write(site, use.owner().replaceAll(".*[/$]", "") + "." + use.name()))));
        return writes;
    }

    /** Returns whether each run of a step's method, unless it throws, goes on to the next step or the write. */
    private boolean alwaysLeadsOn(List<Site> path, int at, Write write) {
        Site step = path.get(at);
        ClassFile.Use use = flow.sites().use(step);
        if (use == null || !flow.sites().isUnconditional(step)) {
            return false;
        }
        if (OptionBlocks.isBlock(use) || is(use, CONTINUES)) {
            return true;
        }
        if (at == path.size() - 1) {
            return isCallOf(use, write);
        }
        // Of several implementations of a method, only one runs.
        List<CallChain> callees = flow.sites().chains().stream()
                .filter(chain ->
                        !chain.calls().isEmpty() && chain.calls().getLast().equals(step))
                .toList();
        return callees.size() == 1 && callees.getFirst().method().equals(use.method());
    }

    /** Tells the call of a write from a call that gets a method reference to it. */
    private static boolean isCallOf(ClassFile.Use use, Write write) {
        return write.name.matches(".*\\." + Pattern.quote(use.name()) + "(\\(.*)?");
    }

    /** Returns whether a step hands a callback to a thread on which the key is absent. */
    private boolean losesKey(Site step, Write write) {
        ClassFile.Use use = flow.sites().use(step);
        return use != null
                && !(step.equals(write.site) && isCallOf(use, write))
                && (is(use, HANDS_OVER) || (PIPELINE.matcher(use.owner()).matches() && isForeign(step)));
    }

    /** Returns whether the pipeline that an operator extends certainly comes from another library or thread. */
    private boolean isForeign(Site operator) {
        ClassFile.Use use = Objects.requireNonNull(flow.sites().use(operator));
        if (use.name().equals("createFrom")
                || Pattern.matches(".*\\([^)]*L(" + STAGE + "|" + MUTINY + ");.*", use.method())) {
            // It has no receiver, or the pipeline before it may be its argument.
            return false;
        }
        int at = new OptionBlocks(flow.sites()).source(operator, each -> RETURNS_PIPELINE
                .matcher(each.descriptor())
                .matches());
        Site source = new Site(operator.chain(), at);
        ClassFile.Use origin = flow.sites().use(source);
        if (origin == null || origin.owner().startsWith("io/muster/cdi/CallOptions")) {
            return false;
        }
        if (is(origin, HANDS_OVER) || is(origin, MUTINY + "\\.(emitOn|delayIt)")) {
            return true;
        }
        if (PIPELINE.matcher(origin.owner()).matches()) {
            return !origin.name().matches("(completed|failed)(Future|Stage)|allOf|anyOf") && isForeign(source);
        }
        return !origin.owner().matches("io/muster/(cdi/Bulk|service/\\w+/\\w+)")
                && flow.trace().calls.stream().noneMatch(call -> call.site().equals(source))
                && flow.sites().chains().stream()
                        .noneMatch(chain -> chain.calls().contains(source));
    }

    private static boolean is(ClassFile.@Nullable Use use, Pattern calls) {
        return use != null && calls.matcher(use.owner() + "." + use.name()).matches();
    }

    private static boolean is(ClassFile.Use use, String calls) {
        return Pattern.matches(calls, use.owner() + "." + use.name());
    }

    private void report(String code, Write write, String text) {
        problems.report(certain, code, where, text, flow.sites().place(write.site), code + where);
    }
}
