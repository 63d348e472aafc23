package io.muster.apply.typed;

import io.muster.ApplyContext;
import io.muster.StateMachine;
import io.muster.codec.Codecs;
import io.muster.codec.ResultForm;
import io.muster.codec.TypeCodec;
import io.muster.codec.type.CodecProblem;
import io.muster.spi.QueryHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;

/**
 * The codecs of what a state machine takes and returns through one generic interface.
 *
 * @param input the codec of its commands or queries
 * @param output the encoding of its results or answers
 */
record TypedSignature(TypeCodec<Object> input, TypedResults output) {
    /** The interfaces, with the words that messages use for their type arguments. */
    enum Kind {
        COMMANDS(StateMachine.class, "apply", 2, "command", "result", "commands and results", "<Post, Balance>"),
        QUERIES(QueryHandler.class, "query", 1, "query", "answer", "queries and answers", "<Account, Balance>");

        private final Class<?> type;
        private final String method;
        private final int parameters;
        private final String input;
        private final String output;
        private final String both;
        private final String example;

        Kind(Class<?> type, String method, int parameters, String input, String output, String both, String example) {
            this.type = type;
            this.method = method;
            this.parameters = parameters;
            this.input = input;
            this.output = output;
            this.both = both;
            this.example = type.getSimpleName() + example;
        }

        private boolean declares(Method candidate) {
            return candidate.getName().equals(method)
                    && candidate.getParameterCount() == parameters
                    && (this == QUERIES || candidate.getParameterTypes()[1] == ApplyContext.class);
        }
    }

    /**
     * Builds the codecs from the type arguments of a class.
     *
     * @param name the name of the class in messages
     * @throws IllegalArgumentException if a type is unknown or cannot be encoded
     */
    static TypedSignature of(Class<?> type, String name, Kind kind, Codecs codecs) {
        Type[] arguments = TypeArguments.of(type, kind.type);
        if (arguments.length != 2) {
            throw new IllegalArgumentException(name + ": the types of its " + kind.both + " are erased; write a class"
                    + " that names them, such as class Ledger implements " + kind.example);
        }
        String input = name + ": " + kind.input;
        String output = name + ": " + kind.output;
        List<CodecProblem> problems = new ArrayList<>(codecs.problems(arguments[0], input));
        TypeCodec<Object> results = arguments[1] == Void.class
                ? null
                : codecs.result(ResultForm.of(arguments[1], false), type, output, problems);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join(
                    "; ", problems.stream().map(CodecProblem::toString).toList()));
        }
        return new TypedSignature(
                codecs.of(arguments[0], input),
                new TypedResults(
                        type,
                        results,
                        codecs.failures(TypedResults.thrown(type, kind::declares), name + "." + kind.method)));
    }
}
