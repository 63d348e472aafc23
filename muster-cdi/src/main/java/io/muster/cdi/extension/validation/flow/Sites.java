package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.Places;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import java.lang.classfile.Opcode;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The code at the sites of one analysis: its instructions, its source lines and the order in which it runs. */
public final class Sites {
    private record Code(ClassFile file, MethodBody body) {}

    private final Map<CallChain, Code> methods = new LinkedHashMap<>();
    private final Map<Site, BitSet> later = new HashMap<>();

    void add(CallChain chain, ClassFile file, MethodBody body) {
        methods.put(chain, new Code(file, body));
    }

    @Nullable
    MethodBody body(CallChain chain) {
        Code code = methods.get(chain);
        return code == null ? null : code.body();
    }

    /** Returns the analyzed methods, once for each chain of calls. */
    public List<CallChain> chains() {
        return List.copyOf(methods.keySet());
    }

    /** Returns whether the method of a site can return normally after an exception at that site. */
    public boolean survivesException(Site site) {
        MethodBody body = body(site.chain());
        if (body == null) {
            return false;
        }
        List<Integer> handlers = body.handlers().stream()
                .filter(handler -> handler.covers(site.index()))
                .map(MethodBody.Handler::target)
                .toList();
        return Loops.reachable(body.instructions(), handlers, _ -> false).stream()
                .anyMatch(at -> body.instructions().get(at).is(Opcode.Kind.RETURN));
    }

    /** Returns whether the method of a site cannot return without passing it, unless it catches an exception. */
    @SuppressWarnings("ReferenceEquality") // equal instructions may occur twice
    public boolean isUnconditional(Site site) {
        List<Instruction> code = around(site);
        BitSet avoiding = Loops.reachable(code, List.of(0), each -> each == code.get(site.index()));
        return avoiding.stream().noneMatch(at -> code.get(at).is(Opcode.Kind.RETURN))
                && Loops.reachable(code, List.of(0), _ -> false).get(site.index());
    }

    /** Returns the calls, method references and field accesses of all analyzed methods that pass a test. */
    public Stream<Site> using(Predicate<ClassFile.Use> test) {
        return matching(instruction -> Stream.ofNullable(target(instruction)).anyMatch(test));
    }

    /** Returns the instructions of all analyzed methods that pass a test. */
    public Stream<Site> matching(Predicate<Instruction> test) {
        return methods.entrySet().stream().flatMap(method -> {
            List<Instruction> code = method.getValue().body().instructions();
            return IntStream.range(0, code.size())
                    .filter(at -> test.test(code.get(at)))
                    .mapToObj(at -> new Site(method.getKey(), at));
        });
    }

    /** Returns the member that an instruction uses. For a lambda or a method reference, that is its target. */
    public static ClassFile.@Nullable Use target(Instruction instruction) {
        return instruction.lambda() == null ? instruction.use() : instruction.lambda();
    }

    /** Returns the name and descriptor of the analyzed method. */
    public String start() {
        return methods.keySet().iterator().next().start();
    }

    /** Returns all instructions of the method that contains a site. */
    public List<Instruction> around(Site site) {
        MethodBody body = body(site.chain());
        return body == null ? List.of() : body.instructions();
    }

    /** Returns the call or the field access at a site, or null. */
    public ClassFile.@Nullable Use use(Site site) {
        List<Instruction> code = around(site);
        return site.index() >= 0 && site.index() < code.size()
                ? code.get(site.index()).use()
                : null;
    }

    /** Returns the file and line of a site. */
    public String place(Site site) {
        Code code = methods.get(site.chain());
        return code == null
                ? ""
                : Places.of(code.file(), around(site).get(site.index()).line());
    }

    /** Returns a text that is the same for an instruction, whichever calls lead to it. */
    public static String id(Site site) {
        return site.chain().type().getName() + "." + site.chain().method() + site.index();
    }

    /** Returns the instruction that leads to {@code site} in the innermost method that also leads to {@code other}. */
    public static Site beside(Site site, Site other) {
        List<CallChain> shared = other.path().stream().map(Site::chain).toList();
        return site.path().reversed().stream()
                .filter(step -> shared.contains(step.chain()))
                .findFirst()
                .orElse(site);
    }

    /**
     * Returns whether {@code second} can run after {@code first}. The next iteration of a loop does not count, because
     * it usually works on another object.
     */
    public boolean precedes(Site first, Site second) {
        Site from = beside(first, second);
        Site to = beside(second, first);
        return from.chain().equals(to.chain())
                && from.index() < to.index()
                && later.computeIfAbsent(from, this::forward).get(to.index());
    }

    /** Returns the instructions of its method that can follow a site, without further iterations of loops. */
    BitSet forward(Site from) {
        List<Instruction> code = around(from);
        BitSet reached = new BitSet();
        for (int at = from.index(); at >= 0 && at < code.size(); at = reached.nextSetBit(at + 1)) {
            for (int next : code.get(at).successors()) {
                if (next > at) {
                    reached.set(next);
                } else {
                    exits(code, next).forEach(reached::set);
                }
            }
        }
        return reached;
    }

    /** Returns the instructions that follow the loop which begins at {@code head}, or the loops that contain it. */
    private static IntStream exits(List<Instruction> code, int head) {
        int end = Loops.end(code, head);
        return code.subList(head, end + 1).stream()
                .flatMap(instruction -> instruction.successors().stream())
                .flatMapToInt(
                        next -> next < head ? exits(code, next) : next > end ? IntStream.of(next) : IntStream.empty());
    }

    /** Returns whether a branch at or after {@code test} decides if {@code site} runs. */
    boolean decides(Site test, Site site) {
        Site from = beside(test, site);
        Site to = beside(site, test);
        MethodBody body = body(from.chain());
        return body != null
                && IntStream.range(from.index(), to.index())
                        .anyMatch(at -> body.instructions().get(at).successors().size() > 1
                                && body.controlledBy(at).get(to.index()));
    }
}
