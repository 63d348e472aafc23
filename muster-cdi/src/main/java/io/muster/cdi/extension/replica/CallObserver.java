package io.muster.cdi.extension.replica;

import io.muster.Preset;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Reviews;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.state.StateField;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.scope.ReplayScope;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.AnnotatedElement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks in development and in tests what the analysis cannot prove: only a write changes the state, the state after
 * a write survives saving and loading, and a caller drops no changed copy. Thread-safe.
 *
 * <p>It looks only at small states. Each method has a budget of values, after which only a sample of its calls is
 * checked.
 */
public final class CallObserver {
    private static final Logger LOG = System.getLogger("io.muster.cdi");
    private static final long BUDGET = 50_000;
    private static final int COST_MIN = 250;
    private static final int FINDINGS_MAX = 100;

    private final Map<String, List<ReplicatedBean<?>>> groups;
    private final ReplicaInstances plain;
    private final boolean fails;
    private final Map<String, AtomicLong> budgets = new ConcurrentHashMap<>();
    private final Map<String, String> findings = new ConcurrentSkipListMap<>();
    private final Queue<String> unthrown = new ConcurrentLinkedQueue<>();
    private final CopyObserver copies;
    private final Reviews reviews;

    /** The writes whose last checked result was a stored object. */
    private final Set<String> returnStored = ConcurrentHashMap.newKeySet();

    /** For each group, the digests of its fields after the last call, if that call was checked. */
    private final Map<String, Map<String, Long>> lastDigests = new ConcurrentHashMap<>();

    /** The groups in which a review accepts changes outside of writes. */
    private final Set<String> exempt;

    /** Copies the result of a read, as its caller gets it. */
    public interface Copier {
        /** Returns a supplier of the copy. */
        Supplier<@Nullable Object> copy(@Nullable Object result) throws Throwable;
    }

    private CallObserver(Deployment deployment, ReplicaInstances plain) {
        this.groups = deployment.byGroup();
        this.plain = plain;
        this.fails = deployment.config().preset() == Preset.TESTING && !CdiKeys.onlyWarns(deployment.config());
        this.reviews = Reviews.naming(
                DeploymentErrors.READ_CHANGES_STATE,
                DeploymentErrors.COPY_CHANGED,
                DeploymentWarnings.VALUE_NOT_STORABLE);
        Reviews ofChanges = Reviews.naming(DeploymentErrors.CHANGE_OUTSIDE_WRITE);
        this.exempt = deployment.beans().stream()
                .filter(bean -> Stream.of(
                                Stream.<AnnotatedElement>of(bean.javaClass()),
                                ClassMembers.fields(bean.javaClass()),
                                ClassMembers.methods(bean.javaClass()).stream(),
                                Stream.of(bean.javaClass().getDeclaredConstructors()))
                        .flatMap(members -> members)
                        .anyMatch(ofChanges::covers))
                .map(ReplicatedBean::group)
                .collect(Collectors.toSet());
        this.copies = new CopyObserver(message -> add(message, message), Reviews.naming(DeploymentErrors.COPY_CHANGED));
    }

    /** Returns the observer of an application, or null in production. */
    public static @Nullable CallObserver of(Deployment deployment, ReplicaInstances plain) {
        Preset preset = deployment.config().preset();
        return preset == Preset.TESTING || preset == Preset.DEVELOPMENT ? new CallObserver(deployment, plain) : null;
    }

    /** Returns all findings so far. */
    public List<String> findings() {
        return Stream.concat(findings.values().stream(), copies.unsaved().stream())
                .distinct()
                .toList();
    }

    /** Returns the findings if they must fail a test. */
    public List<String> failures() {
        return fails ? findings().stream().map(CallObserver::failure).toList() : List.of();
    }

    private static String failure(String finding) {
        return finding + ". This fails the test. If it is safe, annotate the bean's method with "
                + Reviews.line(finding.split(" ", 2)[0]);
    }

    /** Runs a read under the shared lock, and returns a supplier of the copy of its result. */
    public Supplier<@Nullable Object> read(
            ReplicatedBean<?> bean, BeanMethod method, ReplicaScope.Body read, Copier copier) throws Throwable {
        Contents state = smallState(bean, method);
        if (state == null) {
            if (reviews.covers(method.invoker().method())) {
                forget(bean.group());
            }
            return copier.copy(read.run());
        }
        Map<String, Long> before = digests(bean);
        checkUnchanged(bean, lastDigests.get(bean.group()), before);
        Object result;
        try {
            result = read.run();
        } finally {
            Map<String, Long> after = digests(bean);
            lastDigests.put(bean.group(), after);
            after.forEach((field, digest) -> {
                if (!digest.equals(before.get(field))) {
                    add(
                            method.where() + field,
                            DeploymentErrors.READ_CHANGES_STATE + " " + method.where() + ": is a read and has changed "
                                    + field + " on one replica only. Make it a write, or change a copy");
                }
            });
        }
        Object copy = copier.copy(result).get();
        if (result != null && copy != null && !method.invoker().isAsync() && new Contents("", copy).isWhole()) {
            copies.watch(method.where(), bean.javaClass(), CopyObserver.storedParts(result, copy, state));
        }
        return () -> copy;
    }

    /** Checks on the applier that the state is as the last call has left it. It changes nothing and throws nothing. */
    void beforeApply(ReplicatedBean<?> bean) {
        Map<String, Long> last = lastDigests.remove(bean.group());
        if (last != null) {
            checkUnchanged(bean, last, ReplayScope.outside(() -> digests(bean)));
        }
    }

    /** Records that Muster itself replaces the state of a group. */
    void forget(String group) {
        lastDigests.remove(group);
    }

    private void checkUnchanged(ReplicatedBean<?> bean, @Nullable Map<String, Long> last, Map<String, Long> now) {
        if (last == null || exempt.contains(bean.group())) {
            return;
        }
        now.forEach((field, digest) -> {
            if (!digest.equals(last.get(field))) {
                add(
                        DeploymentErrors.CHANGE_OUTSIDE_WRITE + field,
                        DeploymentErrors.CHANGE_OUTSIDE_WRITE + " " + field + ": has changed between two calls, on one"
                                + " replica only. Look for a timer, a thread or a listener that reaches it, and make"
                                + " that change in a write");
            }
        });
    }

    /** Checks the state that a write has left, on the applier. It changes nothing and throws nothing. */
    void onApplied(ReplicatedBean<?> bean, BeanMethod method, @Nullable Object result, BeanGroupState saved) {
        Contents state = smallState(bean, method);
        if (state != null && state.objects.contains(result)) {
            returnStored.add(method.where());
        } else {
            returnStored.remove(method.where());
        }
        if (state == null) {
            return;
        }
        // Only this replica makes the copies, so their constructors must not draw from the sequence of the entry.
        var _ = ReplayScope.outside(() -> {
            try {
                saved.checkFields();
                fields(bean).forEach((field, value) -> checkCopy(method, field, value));
                // A result that cannot be encoded still rolls such a write back.
                if (!(method instanceof BeanMethod.WriteMethod write && write.rollback())) {
                    lastDigests.put(bean.group(), digests(bean));
                }
            } catch (NotEncodableException e) {
                addUnsavable(method, e.path(), "cannot be saved: " + e.getMessage());
            } catch (RuntimeException | StackOverflowError | LinkageError e) {
                addUnsavable(
                        method,
                        bean.name(),
                        "cannot be saved and loaded: " + e.getClass().getName());
            }
            return true;
        });
    }

    private void checkCopy(BeanMethod method, StateField field, @Nullable Object value) {
        Contents copy;
        try {
            copy = new Contents(
                    field.id(), field.codec().decodeCopy(field.codec().encodeCopy(value)));
        } catch (NotEncodableException | MalformedValueException needsSnapshot) {
            // A snapshot can store more than a copy, such as a comparator, and checkFields has tried that.
            return;
        }
        if (copy.isWhole()) {
            new Contents(field.id(), value)
                    .differences(copy).stream()
                            .findFirst()
                            .ifPresent(lost -> addUnsavable(
                                    method,
                                    lost.field(),
                                    "has another value in " + lost.field()
                                            + " after saving and loading. Let its"
                                            + " constructor, codec or"
                                            + " JSON mapping keep the value, or make the field transient"));
        }
    }

    /** Names only the first write after which a field is affected, because the later ones are not at fault. */
    private void addUnsavable(BeanMethod method, String field, String fault) {
        add(field, DeploymentWarnings.VALUE_NOT_STORABLE + " " + method.where() + ": has left a state that " + fault);
    }

    /** Called on the caller's thread before a write, which an earlier finding of a test prevents. */
    public void beforeWrite(@Nullable Object[] arguments) {
        copies.onWrite(arguments);
        copies.onCall(fails);
        failAt(_ -> true);
    }

    /**
     * Called on the caller's thread after a write or read has returned.
     *
     * @throws IllegalStateException in a test, once for each finding
     */
    public void afterCall(ReplicatedBean<?> bean, BeanMethod method, @Nullable Object result) {
        boolean read = method instanceof BeanMethod.ReadMethod;
        if (read) {
            copies.onCall(fails);
        }
        if (result != null && returnStored.contains(method.where())) {
            copies.watch(method.where(), bean.javaClass(), List.of(result));
        }
        // A caller may repeat a write that throws, so an applied write fails only for its own finding.
        failAt(finding -> read || finding.contains(method.where()));
    }

    private void failAt(Predicate<String> relevant) {
        for (String finding : List.copyOf(unthrown)) {
            if (relevant.test(finding) && unthrown.remove(finding)) {
                throw new IllegalStateException(failure(finding));
            }
        }
    }

    /** Returns the contents of a bean's group, or null if this call is not checked. */
    private @Nullable Contents smallState(ReplicatedBean<?> bean, BeanMethod method) {
        AtomicLong budget = budgets.computeIfAbsent(method.where(), _ -> new AtomicLong(BUDGET));
        if (budget.incrementAndGet() < 0
                || reviews.covers(bean.javaClass())
                || reviews.covers(method.invoker().method())) {
            return null;
        }
        Contents state = new Contents("", fields(bean).values());
        budget.addAndGet(-COST_MIN - state.size());
        return state.isWhole() ? state : null;
    }

    private Map<StateField, @Nullable Object> fields(ReplicatedBean<?> bean) {
        Map<StateField, @Nullable Object> values = new LinkedHashMap<>();
        for (ReplicatedBean<?> each : groups.getOrDefault(bean.group(), List.of())) {
            each.state().fields().forEach(field -> values.put(field, field.value(plain.of(each))));
        }
        return values;
    }

    private Map<String, Long> digests(ReplicatedBean<?> bean) {
        Map<String, Long> digests = new TreeMap<>();
        fields(bean).forEach((field, value) -> {
            try {
                digests.merge(field.id(), field.codec().digestOfState(value), Long::sum);
            } catch (RuntimeException | StackOverflowError | LinkageError reportedAfterItsWrite) {
                digests.putIfAbsent(field.id(), 0L);
            }
        });
        return digests;
    }

    private void add(String cause, String message) {
        if (findings.size() < FINDINGS_MAX && findings.putIfAbsent(cause, message) == null) {
            LOG.log(Level.WARNING, message);
            if (fails) {
                unthrown.add(message);
            }
        }
    }
}
