package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import java.util.List;

/** Gives the tests of other packages the verdicts of the call table. */
public final class CallLists {
    private CallLists() {}

    /** Returns whether the checks accept a call whatever becomes of its result. */
    public static boolean isFreeOfInputs(ClassFile.Use call) {
        return CallTable.verdict(call.owner(), call.method()) == Nondeterminism.Kind.SAFE
                && !CallTable.usesDefaults(call, List.of())
                && !CallTable.usesDefaultZone(call, List.of())
                && !CallTable.usesPlatform(call)
                && !IterationOrder.isSalted(call);
    }
}
