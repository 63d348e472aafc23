package io.muster.codec.state;

import io.muster.codec.CopyBudget;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.KeptMembers;
import io.muster.codec.type.Wrappers;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the states of one snapshot. The applier makes it, and the thread that writes the snapshot finds the shared
 * objects and encodes the values. The bytes equal those of the live states at the time of the copy.
 *
 * <p>A {@link Copier} takes each field that it can, and a {@link FieldRecorder} takes the others.
 */
final class StateCopy implements LiveState.Survey {
    private final IdentityHashMap<LiveState, List<Field>> copies = new IdentityHashMap<>();
    private final Supplier<StateSurvey> surveyor;
    private @Nullable StateSurvey survey;

    /** The copy of one state field. */
    interface Field {
        void write(Packer out, Occurrence.Visitor visitor);
    }

    private StateCopy(List<LiveState> states, CopyBudget.Lease lease) {
        Wrappers wrappers = new Wrappers();
        FieldRecorder recorder = new FieldRecorder(lease);
        for (LiveState state : states) {
            List<Field> fields = new ArrayList<>();
            for (int i = 0; i < state.fields().size(); i++) {
                FieldNotes notes = new FieldNotes(state, i, wrappers);
                StateField field = state.fields().get(i);
                Field copy = field.isCopyable()
                        ? Copier.forSnapshot(field.codec().shape(), state.value(i), state.initial(i), notes, lease)
                        : null;
                Tape.require(copy != null || !field.isCopyable() || lease.admits(FieldRecorder.estimate(state, i)));
                fields.add(named(field, copy == null ? recorder.record(state, i, notes) : copy));
            }
            copies.put(state, fields);
        }
        surveyor = StateSurvey.ofCopies(states, this::fields);
    }

    /** Copies states. Returns null if that does not pay, exceeds the budget, or fails. */
    static @Nullable StateCopy of(List<LiveState> states) {
        CopyBudget.Lease lease = CopyBudget.current();
        if (lease == null) {
            return null;
        }
        try {
            return suits(states, lease) ? new StateCopy(states, lease) : null;
        } catch (RuntimeException e) {
            // If the state is at fault, its survey or encoding reports that.
            lease.release();
            return null;
        }
    }

    private static boolean suits(List<LiveState> states, CopyBudget.Lease lease) {
        long bytes = 0;
        long values = 0;
        for (LiveState state : states) {
            for (int i = 0; i < state.fields().size(); i++) {
                StateField field = state.fields().get(i);
                if (field.isCopyable()) {
                    bytes += SizeEstimate.of(field.codec().shape(), state.value(i));
                    values += SizeEstimate.copiedValues(field.codec().shape(), state.value(i));
                } else {
                    values += FieldRecorder.estimate(state, i);
                }
            }
        }
        return lease.pays(bytes) && lease.admits(values);
    }

    private static Field named(StateField field, Field copy) {
        return (out, visitor) -> {
            // The visitor takes the place of the tracker.
            out.attach(null);
            out.extend(null);
            try {
                copy.write(out, visitor);
            } catch (RuntimeException e) {
                throw NotEncodableException.of(field.codec().where(), e);
            }
        };
    }

    private List<Field> fields(LiveState state) {
        return Objects.requireNonNull(copies.get(state));
    }

    @Override
    public void write(LiveState state, Packer out) {
        List<KeptMembers.Member> kept = state.keptFields();
        out.beExact();
        if (out.canWait(Packer.DEFERRED_MIN)) {
            // Each field names itself in a failure.
            out.at("");
            out.later(rest -> encode(state, kept, rest));
        } else {
            encode(state, kept, out);
        }
    }

    private void encode(LiveState state, List<KeptMembers.Member> kept, Packer out) {
        StateSurvey done = survey == null ? surveyor.get() : survey;
        survey = done;
        List<Field> fields = fields(state);
        List<NotedWriter> writers = IntStream.range(0, fields.size())
                .mapToObj(i -> done.writer(state, i))
                .toList();
        state.write(out, writers, kept, (to, i) -> fields.get(i).write(to, writers.get(i)));
    }
}
