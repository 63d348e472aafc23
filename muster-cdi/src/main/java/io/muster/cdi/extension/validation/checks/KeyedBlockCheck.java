package io.muster.cdi.extension.validation.checks;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentErrors;
import java.lang.classfile.Opcode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the block of a key that certainly writes twice (problem 1155), in a callback that the key cannot reach
 * (1156), or under another key that differs at each repetition (1161).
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
            + "|ReplicatedMap\\.(merge|compute|computeIfPresent|increment)\\(.*"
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

    /** The changes of services that may have a key of their own, or do not count. */
    private static final Pattern MAY_NEED_NO_KEY = Pattern.compile(".*\\([^)]*Ljava/lang/String;.*"
            + "|io/muster/service/entity/.*|.*\\.(computeIfAbsent|startAll|enqueueAll)\\(.*");

    private static final Pattern PROPAGATES =
            Pattern.compile("(" + MUTINY + "|org/eclipse/microprofile/context/\\w+)\\..*");

    /**
     * A call that changes data.
     *
     * @param counts whether it certainly is the block's write, and not a part of another call
     */
    private record Write(Site site, String name, boolean counts) {}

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
        checkOwnKeys();
        Map<List<Site>, Write> firsts = new HashMap<>();
        for (Write write : writes()) {
            List<Site> path = write.site.path();
            int block = blocks.innermost(path);
            if (!isKeyed(write.site)) {
                continue;
            }
            List<Site> steps = path.stream()
                    .skip(block + 1L)
                    .filter(step -> !(step.equals(write.site) && isCallOf(sites.use(step), write)))
                    .filter(step -> !(propagated && block < 0 && (is(sites.use(step), PROPAGATES) || isAsync(step))))
                    .toList();
            if (steps.stream().anyMatch(this::losesKey)) {
                report(
                        DeploymentErrors.WRITE_BEYOND_KEY,
                        write.site,
                        "calls " + write.name + " in a callback that the key of its block cannot reach, so a repeated"
                                + " request applies it again. Put CallOptions.key(key) around the write itself, or"
                                + " wait for the other thread and write afterwards");
            } else if (block < 0
                    && uses(MUTINY + "\\.(withBackOff|when)")
                    && steps.stream().anyMatch(step -> CallerRoleCheck.isResubscribed(flow, step))) {
                report(
                        DeploymentErrors.WRITE_BEYOND_KEY,
                        write.site,
                        "repeats " + write.name + " after a delay, on a thread that the key of the request cannot"
                                + " reach. Retry without a delay, or let the client repeat the request");
            } else if (write.counts
                    && IntStream.range(block + 1, path.size()).allMatch(at -> alwaysLeadsOn(path, at, write))) {
                Write first = firsts.putIfAbsent(path.subList(0, block + 1), write);
                if (first != null && !first.site.equals(write.site)) {
                    report(
                            DeploymentErrors.SECOND_WRITE,
                            write.site,
                            "calls " + first.name + " and " + write.name + " under one key, which covers one write."
                                    + " Combine both in one write or in a workflow, give each its own key, or call one"
                                    + " inside CallOptions.withoutKey()");
                }
            }
        }
    }

    /** Checks an asynchronous observer, which is the analyzed method, of an event that the block of a key fires. */
    void runAsObserver(String observer) {
        writes().stream()
                .filter(write -> isKeyed(write.site) && new OptionBlocks(flow.sites()).innermost(write.site.path()) < 0)
                .forEach(write -> report(
                        DeploymentErrors.WRITE_BEYOND_KEY,
                        write.site,
                        "fires an event whose asynchronous observer " + observer + " calls " + write.name
                                + " without the key, so a repeated request applies it again. Put"
                                + " CallOptions.key(key) around that write, or observe the event synchronously"));
    }

    /** Returns the classes of the events that the analyzed code may fire asynchronously under a key. */
    List<Class<?>> asyncEvents() {
        boolean fires = flow.sites()
                .using(use -> is(use, "jakarta/enterprise/event/Event\\.fireAsync"))
                .anyMatch(this::isKeyed);
        return flow.trace().fired.stream()
                .filter(_ -> fires)
                .flatMap(event -> event.classes(flow.application().bean()))
                .toList();
    }

    private void checkOwnKeys() {
        boolean persists = flow.sites()
                .using(use -> CallTable.isPersisted(use, flow.application().bean()))
                .findAny()
                .isPresent();
        for (Trace.DrawnKey key : flow.trace().drawnKeys) {
            if (isKeyed(key.site()) && (persists || !key.call().owner().startsWith("io/muster/service/entity/"))) {
                report(
                        DeploymentErrors.DRAWN_KEY,
                        key.site(),
                        "gives " + name(key.call()) + " a key from "
                                + key.source().what()
                                + ", so a repeated request takes effect again. Derive the key from the request, as"
                                + " from its order number, or draw it in a write of a replicated bean. If a"
                                + " repetition does no harm, make the call inside CallOptions.withoutKey()");
            }
        }
    }

    /** Returns whether a site is in the block of a key, and was not reviewed. */
    private boolean isKeyed(Site site) {
        OptionBlocks blocks = new OptionBlocks(flow.sites());
        int block = blocks.innermost(site.path());
        return !site.chain().reviewed()
                && (block < 0 ? intercepted : blocks.kind(site.path().get(block)) == OptionBlocks.Kind.KEYED);
    }

    private boolean uses(String calls) {
        Pattern pattern = Pattern.compile(calls);
        return flow.sites().using(use -> is(use, pattern)).findAny().isPresent();
    }

    private static String name(ClassFile.Use use) {
        return use.owner().replaceAll(".*[/$]", "") + "." + use.name();
    }

    private List<Write> writes() {
        List<Write> writes = new ArrayList<>();
        flow.trace().calls.stream()
                .filter(call -> call.effect().write())
                .forEach(call -> writes.add(new Write(call.site(), call.effect().where(), true)));
        // The analysis does not know which reference of an entity has a key of its own.
        boolean ownKeys = uses("io/muster/service/entity/EntityRef\\.key");
        Predicate<ClassFile.Use> needsKey =
                use -> TAKES_KEY.matcher(use.owner() + "." + use.method()).matches()
                        || (!ownKeys
                                && CallTable.isPersisted(use, flow.application().bean()));
        Predicate<ClassFile.Use> changes = needsKey.or(use -> use.owner().startsWith("io/muster/service/")
                && CallTable.changesService(use, flow.application().bean())
                && !MAY_NEED_NO_KEY.matcher(use.owner() + "." + use.method()).matches());
        flow.sites()
                .using(changes)
                .forEach(site -> Optional.ofNullable(flow.sites().use(site))
                        .filter(changes)
                        .ifPresent(use -> writes.add(new Write(site, name(use), needsKey.test(use)))));
        flow.trace()
                .serviceChanges()
                .filter(change -> !change.operation().endsWith(".computeIfAbsent"))
                .forEach(change -> writes.add(new Write(change.site(), change.operation(), false)));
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
    private static boolean isCallOf(ClassFile.@Nullable Use use, Write write) {
        return use != null && write.name.matches(".*\\." + Pattern.quote(use.name()) + "(\\(.*)?");
    }

    /** Returns whether a step hands a callback to a thread on which the key is absent. */
    private boolean losesKey(Site step) {
        String streams = "java/util/stream/\\w*Stream\\.";
        ClassFile.Use use = flow.sites().use(step);
        return changesThread(step)
                || (use != null && is(use, streams + ".*") && uses(streams + "parallel|.*\\.parallelStream"))
                || isForeign(step, false, new HashSet<>());
    }

    private boolean changesThread(Site step) {
        return flow.trace().threadChanges.contains(step) || isAsync(step);
    }

    /** Returns whether a step calls another bean, whose interceptor runs the method on another thread. */
    private boolean isAsync(Site step) {
        String annotation = ".*\\.Asynchronous(NonBlocking)?";
        return flow.trace().beanCalls.stream()
                .filter(call -> call.site().equals(step)
                        && call.callee().type() != step.chain().type())
                .anyMatch(call -> hasAnnotation(call.method(), annotation) || hasAnnotation(call.bean(), annotation));
    }

    /**
     * Returns whether an operator may extend a pipeline that comes from another library or thread.
     *
     * @param async whether a later operator uses an executor, to which only Muster's stages pass the key
     */
    private boolean isForeign(Site operator, boolean async, Set<Site> seen) {
        ClassFile.Use use = flow.sites().use(operator);
        List<Site> sources = flow.trace().earlierSteps.getOrDefault(operator, Value.NONE).objects().stream()
                .flatMap(each -> Stream.ofNullable(each instanceof HeapObject.Local made ? made.site() : null))
                .toList();
        if (use == null
                || !PIPELINE.matcher(use.owner()).matches()
                || !seen.add(operator)
                || sources.stream().map(flow.sites()::use).anyMatch(OptionBlocks::isBlock)) {
            return false;
        }
        boolean moves = async || use.name().endsWith("Async");
        return sources.stream().anyMatch(source -> {
            ClassFile.Use origin = flow.sites().use(source);
            if (origin == null || !RETURNS_PIPELINE.matcher(origin.descriptor()).matches()) {
                return false;
            }
            if (is(origin, MUTINY + "\\.(emitOn|delayIt)")
                    || source.path().stream().anyMatch(at -> !operator.path().contains(at) && changesThread(at))) {
                return true;
            }
            return PIPELINE.matcher(origin.owner()).matches()
                    ? (moves && origin.opcode() == Opcode.INVOKESTATIC) || isForeign(source, moves, seen)
                    : !origin.owner().matches("io/muster/(cdi/Bulk|service/\\w+/\\w+)");
        });
    }

    private static boolean is(ClassFile.@Nullable Use use, Pattern calls) {
        return use != null && calls.matcher(use.owner() + "." + use.name()).matches();
    }

    private static boolean is(ClassFile.Use use, String calls) {
        return Pattern.matches(calls, use.owner() + "." + use.name());
    }

    private void report(String code, Site site, String text) {
        problems.report(certain, code, where, text, flow.sites().place(site), code + where);
    }
}
