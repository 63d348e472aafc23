package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import java.lang.classfile.Opcode;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds an exception that a write can throw after it has changed the state. {@link DataFlow} reports the sites of
 * changes and of throws.
 *
 * <p>Two sites are compared in the innermost method that leads to both. The exception follows the change if that
 * method's control flow leads from the change to the throw.
 */
public final class ChangeOrder {
    /** Matches the operations whose result tells whether they changed anything. */
    private static final Pattern CONDITIONAL = Pattern.compile(
            "\\w*Set\\.add|\\w+\\.(putIfAbsent|remove\\w*|poll\\w*|replace|compareAndSet|computeIfPresent)");

    /** Matches the calls that pass on whether a value is present, and those that only prepare a message. */
    private static final Pattern NEUTRAL = Pattern.compile("java/util/Optional\\.(ofNullable|map)|java/lang/.*|\\..*");

    /** An exception that can follow a change, and the place that throws it. */
    public record LateException(String text, String place) {}

    private record Change(String field, String operation) {}

    private final Sites sites;
    /** For each instruction that leads to a change, the instructions that can run after it. */
    private final Map<Site, BitSet> successors = new HashMap<>();

    private final Map<Site, Change> changes = new LinkedHashMap<>();
    private final Map<Site, Class<?>> exceptions = new LinkedHashMap<>();

    ChangeOrder(Sites sites) {
        this.sites = sites;
    }

    /** Returns whether code that is not reviewed changes the state. */
    boolean hasChanges() {
        return !changes.isEmpty();
    }

    void onChange(Site site, String field, String operation) {
        if (!site.chain().reviewed()) {
            changes.putIfAbsent(site, new Change(field, operation));
        }
    }

    void onThrow(Site site, Class<?> exception) {
        // An Error voids the write, so its changes do not stay.
        if (Exception.class.isAssignableFrom(exception) && !site.chain().reviewed()) {
            exceptions.putIfAbsent(site, exception);
        }
    }

    /** Describes the first exception that can follow a change. */
    Optional<LateException> lateException() {
        for (Map.Entry<Site, Class<?>> thrown : exceptions.entrySet()) {
            for (Map.Entry<Site, Change> change : changes.entrySet()) {
                if (follows(thrown.getKey(), change.getKey(), change.getValue())) {
                    return Optional.of(new LateException(
                            "can throw " + thrown.getValue().getSimpleName() + " in "
                                    + thrown.getKey().chain() + " after it has changed "
                                    + change.getValue().field(),
                            sites.place(thrown.getKey())));
                }
            }
        }
        return Optional.empty();
    }

    private boolean follows(Site thrown, Site changed, Change change) {
        List<Site> toThrow = thrown.path();
        List<Site> toChange = changed.path();
        for (int depth = 0; depth < Math.min(toThrow.size(), toChange.size()); depth++) {
            Site from = toChange.get(depth);
            Site to = toThrow.get(depth);
            MethodBody body = sites.body(from.chain());
            if (body == null || !from.chain().equals(to.chain())) {
                return false;
            }
            BitSet after = successors.computeIfAbsent(
                    from,
                    site -> Loops.reachable(
                            body.instructions(),
                            body.instructions().get(site.index()).successors(),
                            _ -> false));
            // Ignore a throw that depends on the operation's result, except in a loop, where an earlier iteration may
            // have changed the state.
            boolean tells = CONDITIONAL.matcher(change.operation()).matches()
                    && toChange.subList(depth, toChange.size()).stream().allMatch(this::usesResult);
            boolean maps = name(body.instructions().get(from.index())).equals("java/util/Optional.map");
            boolean reportsNoChange = (tells || maps)
                    && !after.get(from.index())
                    && (isDecidedNext(body, from.index(), to.index()) || isTestedBy(body, from.index(), to.index()));
            if (!reportsNoChange && after.get(to.index())) {
                return true;
            }
            if (from.index() != to.index()) {
                return false;
            }
        }
        return false;
    }

    private boolean usesResult(Site call) {
        List<Instruction> code = sites.around(call);
        ClassFile.Use use = sites.use(call);
        return use != null
                && !use.descriptor().endsWith(")V")
                && code.get(call.index() + 1).opcode() != Opcode.POP;
    }

    /** Returns whether the result of {@code from} goes to {@code orElseThrow}, or to a method that tests a boolean. */
    private static boolean isTestedBy(MethodBody body, int from, int to) {
        List<Instruction> code = body.instructions();
        ClassFile.Use test = code.get(to).use();
        return from < to
                && test != null
                && (test.name().equals("orElseThrow") || test.descriptor().startsWith("(Z"))
                && code.subList(from + 1, to).stream()
                        .allMatch(each -> each.use() == null
                                || NEUTRAL.matcher(name(each)).matches());
    }

    private static String name(Instruction instruction) {
        ClassFile.Use use = instruction.use();
        return use == null ? "" : use.owner() + "." + use.name();
    }

    /** Returns whether the first branch after {@code from} leads to {@code to} without another branch. */
    private static boolean isDecidedNext(MethodBody body, int from, int to) {
        List<Instruction> code = body.instructions();
        int branch = nextBranch(code, from);
        return code.get(branch).successors().stream().anyMatch(next -> next <= to && to <= nextBranch(code, next));
    }

    /** Returns the last instruction of the branch-free code that begins at {@code from}. */
    private static int nextBranch(List<Instruction> code, int from) {
        int at = from;
        while (code.get(at).successors().equals(List.of(at + 1))) {
            at++;
        }
        return at;
    }
}
