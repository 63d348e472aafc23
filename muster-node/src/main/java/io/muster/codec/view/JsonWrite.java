package io.muster.codec.view;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.NotEncodableException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A write of a bean or state machine that an administrator can call with JSON.
 *
 * @param name the name of the method
 * @param encoder turns the arguments into a command
 * @param result the codec of the result; null for none
 * @param decoder reads the outcome of a command
 */
public record JsonWrite(
        String name,
        List<Parameter> parameters,
        Function<List<@Nullable Object>, byte[]> encoder,
        @Nullable TypeCodec<Object> result,
        Decoder decoder) {
    /** A parameter of a write. */
    public record Parameter(String name, TypeCodec<?> codec, boolean sensitive) {
        /** Returns the declared type, without packages and spaces. */
        public String type() {
            return codec.type().getTypeName().replaceAll("(?:\\w+[.$])+| ", "");
        }
    }

    /** Reads the outcome of a command. */
    public interface Decoder {
        /** Returns the result, or throws what the write has thrown. */
        @Nullable
        Object open(byte[] outcome, long index) throws Throwable;
    }

    /** Returns the text that tells overloads apart, such as {@code receive(String,int)}. */
    public String signature() {
        return parameters.stream().map(Parameter::type).collect(Collectors.joining(",", name + "(", ")"));
    }

    /** Returns the command for arguments that are trees of JSON, or throws an exception that names the wrong one. */
    public byte[] encode(List<?> trees) {
        try {
            return encoder.apply(arguments(trees));
        } catch (NotEncodableException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private List<@Nullable Object> arguments(List<?> trees) {
        if (trees.size() != parameters.size()) {
            throw new IllegalArgumentException((trees.size() < parameters.size()
                            ? path(trees.size()) + " is missing"
                            : signature() + " has no parameter " + (parameters.size() + 1))
                    + ". Give the array "
                    + parameters.stream().map(Parameter::name).toList());
        }
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < trees.size(); i++) {
            if (parameters.get(i).sensitive()) {
                JsonInput.refuseMask(trees.get(i), path(i));
            }
            values.add(JsonValues.fromTree(parameters.get(i).codec(), trees.get(i), path(i)));
        }
        return values;
    }

    private String path(int position) {
        return "parameter " + (position + 1) + " of " + name + ", "
                + parameters.get(position).name();
    }

    /** Returns a result as JSON, shortened and masked. */
    public String show(@Nullable Object value) {
        return result == null ? "null" : Excerpt.ofCommand(result, value);
    }
}
