package io.muster.service.collection.internal;

import io.muster.service.collection.IdSequence;

/** Implements {@link IdSequence}. */
record IdView(DataAccess access) implements IdSequence, View<IdSequence> {
    private static final int BLOCK_MAX = 1_000_000;

    @Override
    public IdSequence with(DataAccess other) {
        return new IdView(other);
    }

    @Override
    public long next() {
        return next(1);
    }

    @Override
    public long next(int count) {
        if (count < 1 || count > BLOCK_MAX) {
            throw new IllegalArgumentException(
                    "a block of " + count + " ids of '" + name() + "': use 1 to " + BLOCK_MAX);
        }
        var draw = new DataCommand.DrawIds(name(), access.type(), count);
        return ((DataReply.Count) access.send(draw, access.group().options())).value();
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }
}
