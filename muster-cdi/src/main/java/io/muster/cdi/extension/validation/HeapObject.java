package io.muster.cdi.extension.validation;

import org.jspecify.annotations.Nullable;

/** An object in the data-flow analysis. One instance stands for many run-time objects. */
sealed interface HeapObject {
    /** The instance of a replicated bean. */
    record Bean(Class<?> type) implements HeapObject {}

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
