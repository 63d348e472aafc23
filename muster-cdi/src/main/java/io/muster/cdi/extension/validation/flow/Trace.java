package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.release.ContextUse;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the analyzed code does with objects, instruction by instruction. The checks of copies evaluate it. */
public final class Trace {
    /** A store of {@code value} in a slot of the target. */
    public record Change(Site site, Value target, String slot, Value value, String operation) {}

    /**
     * A store of one reference in a field or a container.
     *
     * @param declared the type of the field, or null for a container
     */
    public record Store(
            Site site,
            Value target,
            String slot,
            Value value,
            @Nullable Type declared) {}

    /** A load from a slot of the holder. */
    public record Load(Site site, Value holder, String slot) {}

    /** A use of a value and of all that it contains. */
    public record Use(Site site, Value value, Purpose purpose) {}

    /** What becomes of a used value. */
    public enum Purpose {
        /** The JDK or a logger reads it. */
        INSPECTED,
        /** The method of the site returns it. */
        RETURNED,
        /** A library gets it, or it is thrown. */
        PASSED_ON,
        /** A field keeps it beyond the call. */
        HELD
    }

    /**
     * A comparison of two references.
     *
     * @param operation {@link #SAME}, or the method that compares them with {@code equals}
     * @param inserts whether it only avoids a duplicate, which a caller may never pass
     */
    public record Comparison(Site site, Value left, Value right, String operation, boolean inserts) {
        public static final String SAME = "==";

        Comparison(Site site, Value left, Value right, String operation) {
            this(site, left, right, operation, false);
        }
    }

    /** A call of a replicated bean from outside. The arguments do not include the receiver. */
    public record Call(Site site, BeanEffects.Effect effect, List<Value> arguments) {
        /** Returns whether an object is the result, or a part of it. */
        public boolean returns(HeapObject object) {
            return object instanceof HeapObject.Given given && given.origin().equals(site);
        }

        /** Returns whether an object is such a part, and a copy of a part of the state. */
        public boolean returnsState(HeapObject object) {
            return returns(object) && effect.returnsState(((HeapObject.Given) object).path());
        }
    }

    /**
     * A call of a method of a bean that the container manages.
     *
     * @param callee the chain that ends in that method
     * @param arguments the arguments without the receiver
     */
    public record BeanCall(Site site, CallChain callee, Class<?> bean, Method method, List<Value> arguments) {}

    /** A store of {@code value} in a field that outlives the call and is not state, or in a container in it. */
    public record Held(Site site, Field field, Value value) {}

    /** A key or a name in a call, and the input by which it differs at each run. */
    public record DrawnKey(Site site, ClassFile.Use call, Nondeterminism source) {}

    public final Set<DrawnKey> drawnKeys = new LinkedHashSet<>();

    /** The calls of a caller that run code on another thread. */
    public final Set<Site> threadChanges = new LinkedHashSet<>();

    /** For each call of a stage or of Mutiny in a caller, the pipelines that it extends. */
    public final Map<Site, Value> earlierSteps = new LinkedHashMap<>();

    public final Set<Held> held = new LinkedHashSet<>();

    /** The calls of unread code, other than that of containers, which get an object of the application. */
    public final Set<JdkModel.Call> handovers = new LinkedHashSet<>();

    /** The instructions that change the state or call a write from a read, each with what it changes. */
    public final Map<Site, String> stateChanges = new LinkedHashMap<>();

    /** The lines that hand over code which certainly changes the state later. */
    public final Set<String> handedOver = new LinkedHashSet<>();

    /** The calls that compute a digest or the hash of a password. */
    public final Map<Site, ClassFile.Use> hashes = new LinkedHashMap<>();

    /** The unknown calls that go to a collaborator or a device. */
    public final Set<Nondeterminism> effects = new LinkedHashSet<>();

    /** The stores of a bean in an object that is no bean. */
    public final Set<Store> storedBeans = new LinkedHashSet<>();

    public final Set<BeanCall> beanCalls = new LinkedHashSet<>();
    /** The receiver and the arguments of each call whose code depends on the unknown class of that receiver. */
    public final Set<List<Value>> openCalls = new LinkedHashSet<>();

    /** The instructions that throw a new exception out of the analyzed code. */
    final Set<Site> exits = new LinkedHashSet<>();

    /** The state fields that the code assigns. */
    public final Set<String> assignedState = new LinkedHashSet<>();

    /** The state fields that the code assigns, or whose contents it changes. */
    public final Set<String> changedState = new LinkedHashSet<>();

    /** The events that the code passes to {@code ApplyContext.publish}. */
    public final Set<Value> published = new LinkedHashSet<>();

    /** The events that the code passes to {@code Event.fire} or {@code fireAsync}. */
    public final Set<Value> fired = new LinkedHashSet<>();

    /** The calls that take a local date or time in the default zone. */
    public final Set<Site> defaultZoneTimes = new LinkedHashSet<>();

    /** The calls that take a local date or time from the clock of a write, which is in UTC. */
    public final Set<Site> utcTimes = new LinkedHashSet<>();

    /** The slots of the transient fields that the code assigns outside of constructors. */
    public final Set<String> assignedTransients = new LinkedHashSet<>();

    /** Whether a read uses the request or the thread of its caller. */
    public ContextUse contextUse = ContextUse.NONE;

    /** Whether a write starts a job, a workflow or a publication. */
    public boolean startsWork;

    /** Whether the code changes the state other than by removing from containers and assigning primitives. */
    boolean growsState;

    /** The writes that a read calls. */
    public final Set<Method> calledWrites = new LinkedHashSet<>();

    public final Set<Change> changes = new LinkedHashSet<>();

    /** The stores of single keys, values and elements in any container. */
    public final Set<Change> elements = new LinkedHashSet<>();

    /** The stores in fields and containers, including those of constructors, factories and bulk operations. */
    public final Set<Store> stores = new LinkedHashSet<>();

    /** The calls of Mutiny in a caller. */
    public final Set<JdkModel.Call> operators = new LinkedHashSet<>();

    public final Set<Load> loads = new LinkedHashSet<>();
    public final Set<Use> uses = new LinkedHashSet<>();
    public final Set<Comparison> comparisons = new LinkedHashSet<>();
    public final Set<Call> calls = new LinkedHashSet<>();

    /** Records a store in a field or a container, if it keeps a bean or outlives the call. */
    void keep(Store store) {
        Value value = store.value();
        if (value.has(HeapObject.Bean.class) || value.has(HeapObject.Shared.class)) {
            storedBeans.add(store);
        }
        for (HeapObject holder : store.target().objects()) {
            if (holder instanceof HeapObject.Held(Field field)) {
                held.add(new Held(store.site(), field, value));
            }
        }
    }

    /** Returns the changes of replicated collections by methods of the JDK, whichever type the code gives them. */
    public Stream<Change> serviceChanges() {
        return changes.stream().filter(change -> change.target().has(HeapObject.Service.class));
    }

    /** Returns whether a write cannot make the state larger. Code that the analysis has not read may store. */
    public boolean storesNothing() {
        return !growsState && !startsWork && handovers.stream().allMatch(call -> JdkModel.isJdk(call.type()));
    }

    public void usesContext(ContextUse use) {
        contextUse = Collections.max(List.of(contextUse, use));
    }

    void use(Site site, Value value, Purpose purpose) {
        if (!value.objects().isEmpty()) {
            uses.add(new Use(site, value, purpose));
        }
    }
}
