package io.muster.cdi.extension.validation;

import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/** An object in the data-flow analysis. One instance stands for many run-time objects. */
sealed interface HeapObject {
    /** The instance of a replicated bean. */
    record Bean(Class<?> type) implements HeapObject {}

    /**
     * An object of the application that outlives the call and is not replicated.
     *
     * @param managed whether the container creates and injects it
     */
    record Shared(Class<?> type, boolean managed) implements HeapObject {}

    /** Every object that is reachable from one field that each node has for itself. */
    record Held(Field field) implements HeapObject {}

    /** Every object that is reachable from one state field. */
    record State(String field) implements HeapObject {}

    /**
     * The objects that one instruction creates during the analyzed call.
     *
     * @param type their class, if the instruction names it
     */
    record Local(CallChain.Site site, @Nullable Class<?> type) implements HeapObject {}

    /**
     * A lambda or method reference.
     *
     * @param method the name of the interface method that it implements
     * @param target the method that it calls
     * @param captures the number of captured values, which precede the arguments
     */
    record Lambda(CallChain.Site site, String method, ClassFile.Use target, int captures) implements HeapObject {}
}
