package io.muster.codec.type;

import io.muster.codec.msgpack.NotEncodableException;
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

    /** The reasons why no codec can be built for a type. */
    public enum Kind {
        /** The class cannot be encoded, such as a resource, a thread or an unsupported JDK type. */
        NOT_ENCODABLE,
        /** Two fields, enum constants or subclasses of a sealed type would be encoded under the same name. */
        DUPLICATE_SIMPLE_NAME,
        /**
         * The concrete class is unknown: a raw type, {@code Object}, an unbounded wildcard or an unsealed interface.
         */
        OPEN_TYPE,
        /** A class without a constructor that the decoder can use. */
        NO_CONSTRUCTOR
    }

    /** Returns an exception for the first problem, with the other problems appended to its message, one per line. */
    public static NotEncodableException exception(List<CodecProblem> problems) {
        CodecProblem first = problems.getFirst();
        String others = problems.stream().skip(1).map(problem -> "\n" + problem).collect(Collectors.joining());
        return new NotEncodableException(first.path, first.reason, first.advice + others);
    }

    @Override
    public String toString() {
        return path + ": " + reason + ". " + advice;
    }
}
