package io.muster.apply.typed;

import io.muster.Group;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.type.Losses;
import io.muster.read.ReadOptions;
import io.muster.release.PortableQuery;
import io.muster.spi.QueryHandler;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs the queries of a {@link QueryHandler}, on this node or on a replica. Thread-safe. */
public final class TypedQueries {
    private final QueryHandler<Object, @Nullable Object> handler;
    private final TypeCodec<Object> queries;
    private final TypedResults answers;

    /** What a query has returned, in encoded form so that it shares nothing with the state, or what it has thrown. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Answer(byte[] bytes, @Nullable Exception thrown) {}

    /** One query, which runs on the local state unless this node has none. */
    private final class Call implements PortableQuery<Answer> {
        private final byte[] query;

        Call(byte[] query) {
            this.query = query;
        }

        @Override
        public Answer get() {
            try {
                return run(Objects.requireNonNull(queries.decode(query)));
            } catch (MalformedValueException e) {
                return new Answer(
                        new byte[0], new IllegalArgumentException("the query cannot be copied: " + e.getMessage(), e));
            }
        }

        @Override
        public byte[] encode() {
            return query;
        }

        @Override
        public Answer decode(byte[] result) {
            return new Answer(result, null);
        }

        @Override
        public boolean needsCaller(Answer result) {
            // Repeat a failed query on the caller's node, where it can see the caller's thread.
            return TypedResults.isFailure(result.bytes);
        }
    }

    @SuppressWarnings("unchecked") // The codecs enforce both types.
    TypedQueries(QueryHandler<?, ?> handler, TypedSignature signature) {
        this.handler = (QueryHandler<Object, @Nullable Object>) handler;
        this.queries = signature.input();
        this.answers = signature.output();
    }

    /** Implements {@link Group#query} with a read of the group. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"}) // the caller knows A and its nulls
    public <A extends @Nullable Object> A ask(Group group, ReadOptions options, Object query) {
        byte[] encoded;
        try {
            encoded = queries.encode(Objects.requireNonNull(query, "query"));
        } catch (NotEncodableException e) {
            throw new IllegalArgumentException("this is no query of group " + group.name() + ": " + e.getMessage(), e);
        }
        Answer answer = group.read(options, new Call(encoded));
        if (answer.thrown != null) {
            throw TypedResults.<RuntimeException>rethrow(answer.thrown);
        }
        return (A) answers.openCopy(answer.bytes);
    }

    /** Answers another node under the shared lock, or returns null if this build does not know all of the query. */
    byte @Nullable [] answer(byte[] encoded) {
        Object query;
        try (Losses losses = Losses.recordAlsoInJson()) {
            query = queries.decode(encoded);
            if (query == null || !losses.names().isEmpty()) {
                return null;
            }
        } catch (MalformedValueException e) {
            return null;
        }
        try {
            Answer answer = run(query);
            return answer.thrown == null ? answer.bytes : answers.failureOfQuery(answer.thrown);
        } catch (Error e) {
            // Answer with the error, or the caller would wait until its deadline.
            return answers.failureOfQuery(e);
        }
    }

    private Answer run(Object query) {
        try {
            return new Answer(answers.copy(handler.query(query)), null);
        } catch (Exception e) {
            return new Answer(new byte[0], e);
        }
    }
}
