package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.LocalTimes;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.codes.DeploymentWarnings;

/** Warns of code that takes a local time in the default zone, while a write takes one in UTC (problem 1150). */
record LocalTimeCheck(BeanEffects effects, Problems problems) {
    /** Returns whether a call takes a local time, while any write takes one in UTC. */
    static boolean mayReport(ClassFile.Use use, BeanEffects effects) {
        return LocalTimes.isNow(use) && effects.all().stream().anyMatch(LocalTimeCheck::writesUtc);
    }

    private static boolean writesUtc(BeanEffects.Effect effect) {
        return effect.write() && !effect.flow().trace().utcTimes.isEmpty();
    }

    /** Checks the analysis of a read of {@code bean}, or of a caller of it. */
    void check(Class<?> bean, DataFlow flow, String where) {
        for (Site site : flow.trace().defaultZoneTimes) {
            effects.all().stream()
                    .filter(each -> writesUtc(each) && each.flow().application().bean() == bean)
                    .findFirst()
                    .ifPresent(write -> problems.report(
                            Severity.WARNING,
                            DeploymentWarnings.MIXED_ZONES,
                            where,
                            "takes a local time in the default zone, but " + write.where() + " takes one in UTC. Write "
                                    + Remedies.localClock()
                                    + " there, or now(Replayable.clock()) here if times are stored already",
                            flow.sites().place(site),
                            "zone at " + Sites.id(site)));
        }
    }
}
