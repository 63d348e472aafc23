package io.muster.codec;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A reason why no codec can be built for a type.
 *
 * @param kind which rule is broken
 * @param path where, for example {@code Stock.receive: parameter order: Order.lines: List<Object>}
 * @param reason what is wrong
 * @param advice what to do about it
 */
public record CodecProblem(Kind kind, String path, String reason, String advice) {

    /** The rule that is broken. */
    public enum Kind {
        /** A class that has no encoding: resources, threads, JDK types outside the table. */
        NOT_ENCODABLE,
        /** Two members, constants or variants that have the same stored name. */
        DUPLICATE_SIMPLE_NAME,
        /**
         * A type that is not closed: raw, {@code Object}, a wildcard without bound, an interface that is not sealed.
         */
        OPEN_TYPE,
        /** A class without a constructor that the decoder can use. */
        NO_CONSTRUCTOR
    }

    /** Returns an exception for the first problem, whose message goes on with the others, one to a line. */
    static NotEncodableException exception(List<CodecProblem> problems) {
        CodecProblem first = problems.getFirst();
        String others = problems.stream().skip(1).map(problem -> "\n" + problem).collect(Collectors.joining());
        return new NotEncodableException(first.path, first.reason, first.advice + others);
    }

    @Override
    public String toString() {
        return path + ": " + reason + ". " + advice;
    }
}
