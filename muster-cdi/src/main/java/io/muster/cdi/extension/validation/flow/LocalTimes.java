package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.Deterministic;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;

/** Records in a trace where code takes a local time, and in which zone. */
public final class LocalTimes {
    private LocalTimes() {}

    /** Records a call such as {@code LocalDate.now()}. */
    static void trace(DataFlow flow, JdkModel.Call call) {
        Site site = call.context().site();
        if (!isNow(call.use()) || site.chain().reviewed()) {
            return;
        }
        if (call.arguments().isEmpty()) {
            flow.trace().defaultZoneTimes.add(site);
            return;
        }
        for (HeapObject clock : call.arguments().getFirst().objects()) {
            boolean inUtc = switch (clock) {
                case HeapObject.Shared shared -> ApplicationClasses.isReplayable(shared.type());
                case HeapObject.Held held -> held.field().isAnnotationPresent(Deterministic.class);
                default -> isResultOf(flow, clock, "io/muster/Replayable.clock");
            };
            if (inUtc) {
                flow.trace().utcTimes.add(site);
            } else if (isResultOf(flow, clock, "java/time/ZoneId.systemDefault")) {
                flow.trace().defaultZoneTimes.add(site);
            }
        }
    }

    public static boolean isNow(ClassFile.Use use) {
        return use.name().equals("now") && use.owner().startsWith("java/time/Local");
    }

    private static boolean isResultOf(DataFlow flow, HeapObject object, String method) {
        ClassFile.Use use =
                object instanceof HeapObject.Local made ? flow.sites().use(made.site()) : null;
        return use != null && method.equals(use.owner() + "." + use.name());
    }
}
