package io.muster.codec.state;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.ReadBack;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.MemberAccess;
import org.jspecify.annotations.Nullable;

/** Copies an object or a record of exactly the declared class. Its content is its members. */
final class MemberCopier extends Copier {
    private final Class<?> type;
    private final Members members;

    // Set at the first value, because the encoder would neither initialize nor construct the class before that.
    private boolean prepared;
    private Part[] parts = {};
    private Object[] constants = {};

    /** A member. {@code number} is null unless it is copied without boxing. */
    private record Part(Members.Member member, Copier copier, MemberAccess.@Nullable NumberGetter number) {
        void copyAll(@Nullable Object[] owners, int count) {
            for (int i = 0; i < count; i++) {
                Object owner = owners[i];
                if (owner != null) {
                    copy(owner);
                }
            }
        }

        void copy(Object owner) {
            if (number != null) {
                copier.tape.addNumber(number.bits(owner));
            } else {
                MemberAccess.Getter field = member.field();
                copier.copy(member.getter().get(owner), field == null ? null : field.get(owner));
            }
        }
    }

    MemberCopier(Shape<Object> shape, Place place, Class<?> type, Members members) {
        super(shape, place);
        this.type = type;
        this.members = members;
    }

    private void prepare() {
        prepared = true;
        FieldNotes notes = place.notes();
        Object sample =
                notes != null && shape instanceof ObjectShape object ? object.sample(notes::addSharedInitials) : null;
        constants =
                notes == null ? constants : ValueNotes.constants(shape, type).toArray();
        parts = new Part[members.count()];
        for (int i = 0; i < parts.length; i++) {
            Members.Member member = members.member(i);
            Copier copier =
                    part(member.shape(), sample == null ? null : member.getter().get(sample));
            parts[i] = new Part(
                    member, copier, member.getter() instanceof MemberAccess.NumberGetter number ? number : null);
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // these constants are equal only to themselves
    Object head(Object value, Object held) {
        boolean usual = prepared;
        for (Object constant : constants) {
            usual &= constant != value;
        }
        return usual ? value : describe(value, held);
    }

    @Override
    void copyContent(Object value) {
        accept(value);
        for (Part part : parts) {
            part.copy(value);
        }
    }

    @Override
    void copyAll(@Nullable Object[] values, int count) {
        for (int i = 0; i < count; i++) {
            Object value = values[i];
            addHead(value, null);
            if (value != null) {
                accept(value);
            }
        }
        // Member by member, so that each loop calls one getter.
        for (Part part : parts) {
            part.copyAll(values, count);
        }
    }

    private void accept(Object value) {
        Tape.require(value.getClass() == type && !members.keepsAny(value));
        if (!prepared) {
            prepare();
        }
    }

    @Override
    public void writeContent(Packer out, Occurrence.Visitor visitor) {
        boolean readsBack = out.readsBack();
        if (readsBack
                && shape instanceof RecordShape record
                && record.mayReject()
                && ReadBack.copy(out, shape, type, alone(), _ -> {})) {
            // That has covered the members.
            out.readBack(false);
        }
        boolean encodes = visitor.encodes();
        out.map(parts.length);
        for (Part part : parts) {
            if (encodes) {
                out.raw(part.member.packed().bytes());
            }
            try {
                if (part.number == null) {
                    part.copier.write(out, visitor);
                } else {
                    long bits = part.copier.tape.nextNumber();
                    if (encodes && part.number.isDouble()) {
                        out.float64(Double.longBitsToDouble(bits));
                    } else if (encodes) {
                        out.integer(bits);
                    }
                }
            } catch (NotEncodableException e) {
                throw e.within(members.owner() + "." + part.member.name());
            }
        }
        out.end();
        out.readBack(readsBack);
    }

    @Override
    long digestContent(int depth) {
        int below = Digests.below(depth);
        long sum = 0;
        for (Part part : parts) {
            long digest = part.number == null ? part.copier.digest(below) : Digests.mix(part.copier.tape.nextNumber());
            sum += 1 + Digests.then(part.member.packed().digest(), digest);
        }
        return Digests.mix(sum);
    }
}
