package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.ClassFile.Descriptor;
import io.muster.bytecode.MethodBody;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.Opcodes;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Interprets one call of a method with {@link Value}s instead of real values. It follows all paths until no variable's
 * value changes. Calls and field accesses go to {@link DataFlow}.
 */
final class MethodInterpreter {

    private final DataFlow flow;
    private final MethodBody body;
    private final CallChain chain;
    private final DataFlow.Context outer;
    /** The variables, followed by the operand stack, before each instruction that was reached. */
    private final Map<Integer, List<Value>> frames = new HashMap<>();
    /** For each instruction, the non-deterministic inputs of this method's branches that decide whether it runs. */
    private final Value[] conditions;

    private final BitSet pending = new BitSet();
    private List<Value> frame = new ArrayList<>();
    private int index;
    /** The values of the request for which this method throws. */
    private Value failure = Value.NONE;

    private Value result = Value.NONE;

    MethodInterpreter(DataFlow flow, MethodBody body, CallChain chain, DataFlow.Context outer) {
        this.flow = flow;
        this.body = body;
        this.chain = chain;
        this.outer = outer;
        this.conditions = new Value[body.instructions().size()];
        Arrays.fill(conditions, Value.NONE);
    }

    /** Runs the method with its arguments, one per slot, and returns its result. */
    Value run(List<Value> arguments) throws IOException {
        // An earlier target of the same call may have failed.
        failure = flow.requests().takeFailure();
        List<Value> first = new ArrayList<>(arguments);
        first.addAll(Collections.nCopies(body.locals() - arguments.size(), Value.NONE));
        merge(0, first);
        while (!pending.isEmpty()) {
            index = pending.nextSetBit(0);
            pending.clear(index);
            flow.countStep();
            frame = new ArrayList<>(Objects.requireNonNull(frames.get(index)));
            for (MethodBody.Handler handler : body.handlers()) {
                if (handler.covers(index)) {
                    List<Value> caught = new ArrayList<>(frame.subList(0, body.locals()));
                    caught.add(Value.NONE);
                    merge(handler.target(), caught);
                }
            }
            Instruction instruction = body.instructions().get(index);
            execute(instruction);
            onFailure(flow.requests().takeFailure());
            instruction.successors().forEach(next -> merge(next, frame));
        }
        flow.requests().fail(failure);
        return result;
    }

    /** Passes a failure on to the caller, or treats it as a branch to the handler that catches it. */
    private void onFailure(Value cause) {
        if (cause.sources().isEmpty()) {
            return;
        }
        for (MethodBody.Handler handler : body.handlers()) {
            if (handler.covers(index) && RequestUses.catches(handler)) {
                BitSet differing = flow.sites().forward(new CallChain.Site(chain, index));
                differing.xor(flow.sites().forward(new CallChain.Site(chain, handler.target())));
                control(differing, cause);
                return;
            }
        }
        failure = failure.dependingOn(cause);
    }

    private void merge(int target, List<Value> incoming) {
        List<Value> known = frames.get(target);
        List<Value> merged = new ArrayList<>(incoming);
        for (int i = 0; known != null && i < merged.size(); i++) {
            merged.set(i, known.get(i).or(merged.get(i)));
        }
        if (!merged.equals(known)) {
            frames.put(target, merged);
            pending.set(target);
        }
    }

    private void execute(Instruction instruction) throws IOException {
        Opcode opcode = instruction.opcode();
        int growth = Opcodes.stackGrowth(opcode);
        Value condition = conditions[index];
        switch (opcode.kind()) {
            // A comparison compiles to a branch between two constants, so a constant depends on its condition.
            case CONSTANT -> push(constant(instruction).dependingOn(condition), growth);
            case LOAD -> push(frame.get(instruction.operand()), growth);
            case STORE ->
                frame.set(instruction.operand(), assigned(pop(-growth)).dependingOn(condition));
            case ARRAY_LOAD -> loadElement(opcode, 2 + growth);
            case ARRAY_STORE -> storeElement(-growth - 2);
            case OPERATOR, CONVERT -> operate(opcode, growth);
            case FIELD_ACCESS, INVOKE, INVOKE_DYNAMIC, NEW_OBJECT ->
                member(instruction, Objects.requireNonNull(instruction.use()));
            case BRANCH, TABLE_SWITCH, LOOKUP_SWITCH -> jump(opcode, growth);
            default -> other(instruction, growth);
        }
    }

    private void operate(Opcode opcode, int growth) {
        int width = Opcodes.resultSlots(opcode);
        Value operands = pop(width - growth);
        push(
                switch (opcode) {
                    case ARRAYLENGTH -> operands.onlySources().without(Kind.PERMUTED, Kind.UNORDERED, Kind.HASHED);
                    case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> operands;
                    default -> opcode.kind() == Opcode.Kind.CONVERT ? operands : operands.onlySources();
                },
                width);
    }

    private void jump(Opcode opcode, int growth) {
        if (opcode == Opcode.IF_ACMPEQ || opcode == Opcode.IF_ACMPNE) {
            Value right = pop(1);
            Value left = pop(1);
            flow.trace().comparisons.add(new Trace.Comparison(context().site(), left, right, Trace.Comparison.SAME));
            branch(left.or(right));
        } else if (growth < 0) {
            branch(pop(-growth));
        } else if (frame.size() > body.locals()) {
            // A value that stays on the stack across a goto is the result of a conditional expression.
            push(pop(1).dependingOn(conditions[index]), 1);
        }
    }

    private void loadElement(Opcode opcode, int width) {
        Value position = pop(1);
        Value array = pop(1);
        flow.trace().loads.add(new Trace.Load(context().site(), array, Heap.ELEMENTS));
        Value element = flow.heap().load(array, Heap.ELEMENTS).dependingOn(position);
        push(
                opcode == Opcode.AALOAD ? flow.implicit().ofElement(context(), array, element) : element.onlySources(),
                width);
    }

    private void storeElement(int width) {
        Value element = pop(width).dependingOn(pop(1));
        Value array = pop(1);
        flow.implicit().onElement(context(), array, element);
        flow.trace().growsState |= array.has(HeapObject.State.class);
        flow.change(context(), array, Heap.ELEMENTS, element, "an array store");
    }

    private Value constant(Instruction instruction) {
        Opcode opcode = instruction.opcode();
        if (flow.isCaller()
                && (opcode == Opcode.ACONST_NULL || opcode == Opcode.ICONST_0 || opcode == Opcode.LCONST_0)) {
            return Value.of(new HeapObject.Blank());
        }
        MethodBody.Constant constant = instruction.constant();
        return constant != null && !constant.isClass()
                ? Value.of(new HeapObject.Literal()).as(String.class.descriptorString())
                : Value.NONE;
    }

    private void other(Instruction instruction, int growth) throws IOException {
        int operand = instruction.operand();
        switch (instruction.opcode()) {
            case NOP, RETURN -> {}
            case CHECKCAST -> push(pop(1).as(Descriptor.ofClass(instruction.cast())), 1);
            case POP, POP2, MONITORENTER, MONITOREXIT -> pop(-growth);
            case DUP, DUP2 -> duplicate(growth, 0);
            case DUP_X1, DUP2_X1 -> duplicate(growth, 1);
            case DUP_X2, DUP2_X2 -> duplicate(growth, 2);
            case SWAP -> Collections.swap(frame, frame.size() - 1, frame.size() - 2);
            case IINC -> frame.set(operand, frame.get(operand).dependingOn(conditions[index]));
            case IRETURN, LRETURN, FRETURN, DRETURN, ARETURN -> {
                Value returned = pop(-growth);
                flow.trace().use(context().site(), returned, Trace.Purpose.RETURNED);
                result = result.or(returned.dependingOn(conditions[index]));
            }
            case NEWARRAY, ANEWARRAY -> push(context().allocate().dependingOn(pop(1)), 1);
            case MULTIANEWARRAY -> {
                Value array = context().allocate();
                flow.heap().store(array, Heap.ELEMENTS, array);
                push(array.dependingOn(pop(operand)), 1);
            }
            case INSTANCEOF -> push(pop(1).onlySources().without(Kind.PERMUTED, Kind.UNORDERED, Kind.HASHED), 1);
            case ATHROW -> flow.thrown(context(), pop(1).dependingOn(conditions[index]));
            default -> throw new IOException("unsupported instruction " + instruction.opcode());
        }
    }

    /** Copies the top slots of the stack below the {@code skipped} slots under them. */
    private void duplicate(int slots, int skipped) {
        List<Value> top = List.copyOf(frame.subList(frame.size() - slots, frame.size()));
        frame.addAll(frame.size() - slots - skipped, top);
    }

    private void member(Instruction instruction, ClassFile.Use use) throws IOException {
        int width = Descriptor.slots(use.descriptor());
        switch (instruction.opcode()) {
            case GETSTATIC -> push(flow.fields().loadStatic(context(), use).as(use.descriptor()), width);
            case PUTSTATIC -> flow.fields().storeStatic(context(), use, pop(width));
            case GETFIELD -> push(flow.fields().load(context(), use, pop(1)).as(use.descriptor()), width);
            case PUTFIELD -> {
                Value value = assigned(pop(width));
                flow.fields().store(context(), use, pop(1), value);
            }
            case NEW -> push(flow.create(context(), use).as(Descriptor.ofClass(use.owner())), 1);
            default -> call(instruction, use);
        }
    }

    private void call(Instruction instruction, ClassFile.Use use) throws IOException {
        Descriptor descriptor = Descriptor.of(use.descriptor());
        List<Value> arguments = new ArrayList<>();
        for (String parameter : descriptor.parameters().reversed()) {
            arguments.addFirst(pop(Descriptor.slots(parameter)));
        }
        ClassFile.Use lambda = instruction.lambda();
        Value returned;
        if (lambda != null) {
            returned = flow.lambda(context(), use.name(), lambda, arguments);
        } else if (use.opcode() == Opcode.INVOKEDYNAMIC) {
            // String concatenation, a pattern switch, or a generated method of a record.
            arguments.forEach(argument -> flow.trace().use(context().site(), argument, Trace.Purpose.INSPECTED));
            returned = use.name().endsWith("Switch")
                    ? arguments.getFirst().onlySources()
                    : flow.implicit().ofGenerated(context(), use, arguments);
        } else {
            if (use.opcode() != Opcode.INVOKESTATIC) {
                arguments.addFirst(pop(1));
            }
            returned = flow.calls().call(context(), use, arguments);
        }
        push(returned.as(descriptor.result()), Descriptor.slots(descriptor.result()));
    }

    /** Returns a value that the current instruction assigns. A sum is the same in every order. */
    private Value assigned(Value value) {
        return value.only(Kind.PERMUTED).sources().isEmpty() || !Loops.accumulates(body.instructions(), index)
                ? value
                : value.without(Kind.PERMUTED);
    }

    private void branch(Value operands) {
        // A test of each element is the same in every order. IterationOrder judges a loop that such a test ends.
        Value tested = operands.without(Kind.PERMUTED, Kind.UNORDERED, Kind.HASHED);
        if (flow.isCaller()) {
            // A check of the time does not make the keys that follow it differ.
            tested = tested.filter(source -> !source.kind().alwaysDiffers());
        }
        if (!tested.sources().isEmpty()) {
            control(body.controlledBy(index), tested);
        }
    }

    private void control(BitSet instructions, Value tested) {
        instructions.stream().forEach(controlled -> {
            Value condition = conditions[controlled].dependingOn(tested);
            if (!condition.equals(conditions[controlled]) && frames.containsKey(controlled)) {
                pending.set(controlled);
            }
            conditions[controlled] = condition;
        });
    }

    private DataFlow.Context context() {
        return new DataFlow.Context(
                new CallChain.Site(chain, index),
                outer.condition().dependingOn(conditions[index]),
                outer.mayCatch() || body.mayCatch(index));
    }

    private void push(Value value, int slots) {
        Value marked = CallTable.isReplicatedCollection(value.type())
                ? value.or(Value.of(new HeapObject.Service()).as(value.type()))
                : value;
        frame.addAll(Collections.nCopies(slots, marked));
    }

    private Value pop(int slots) {
        Value value = frame.removeLast();
        for (int i = 1; i < slots; i++) {
            value = value.or(frame.removeLast());
        }
        return value;
    }
}
