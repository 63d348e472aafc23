package io.muster.codec;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OrderPolicy;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.SpareBuffers;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.type.Masks;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the arguments of one method as a positional array. Names are unnecessary, because the method id in the
 * command determines the number and types of the arguments. Immutable and thread-safe.
 */
public final class ArgumentsCodec {
    private final String where;
    private final List<TypeCodec<Object>> parameters;
    private final List<String> names;
    private final BitSet annotated;
    private final Set<String> sensitiveFields;

    ArgumentsCodec(String where, List<TypeCodec<Object>> parameters, List<String> names, BitSet annotated) {
        this.names = names;
        this.annotated = annotated;
        Set<String> found = new HashSet<>();
        parameters.forEach(parameter -> found.addAll(parameter.sensitiveFields()));
        annotated.stream().forEach(i -> found.add(Masks.ofParameter(where, names.get(i), i, parameters.size())));
        this.sensitiveFields = Set.copyOf(found);
        this.where = where;
        this.parameters = List.copyOf(parameters);
    }

    /** Returns the shapes of the parameters, in order. */
    public List<Shape<Object>> shapes() {
        return parameters.stream().map(TypeCodec::shape).toList();
    }

    /** Returns the codecs of the parameters, in order. */
    public List<TypeCodec<?>> codecs() {
        return List.copyOf(parameters);
    }

    /** Returns whether a parameter takes only instances of exactly its class. */
    public boolean refusesSubclasses() {
        return shapes().stream().anyMatch(shape -> Subclasses.extensible(shape) != null);
    }

    /** Returns the number of parameters. */
    public int count() {
        return parameters.size();
    }

    /**
     * Encodes the arguments of a call. Equal arguments give equal bytes in every JVM, so a repeated call under an
     * idempotency key can be recognized.
     *
     * @throws NotEncodableException if a value cannot be encoded; nothing has been sent
     */
    public byte[] encode(@Nullable Object[] arguments) {
        return write(arguments, OrderPolicy.REFUSE, SpareBuffers.take()).finish(0);
    }

    /** Encodes a call as an array of two names and a binary value, which holds what {@link #encode} returns. */
    public byte[] encodeCall(String owner, String method, @Nullable Object[] arguments) {
        Packer out = write(arguments, OrderPolicy.REFUSE, SpareBuffers.take());
        int size = out.size();
        out.tuple(3);
        out.string(owner);
        out.string(method);
        out.binaryHead(size);
        return out.finish(size);
    }

    /**
     * Like {@link #encode}, but accepts a sorted collection whose comparator would be lost. Used to replay a recorded
     * call.
     *
     * @throws NotEncodableException if an argument cannot be encoded
     */
    public byte[] encodeInAnyOrder(@Nullable Object[] arguments) {
        return write(arguments, OrderPolicy.IGNORE, SpareBuffers.take()).finish(0);
    }

    /** Like {@link TypeCodec#withFormerJson}, for encoded arguments. */
    public byte[] withFormerJson(byte[] encoded) {
        Packer out = SpareBuffers.take();
        out.useFormerJson();
        return write(decode(encoded), OrderPolicy.IGNORE, out).finish(0);
    }

    private Packer write(@Nullable Object[] arguments, OrderPolicy policy, Packer out) {
        checkCount(arguments);
        out.sortOrders(policy);
        out.beSorted();
        out.tuple(arguments.length);
        for (int i = 0; i < arguments.length; i++) {
            parameters.get(i).write(out, arguments[i]);
        }
        return out;
    }

    /**
     * Decodes arguments that {@link #encode} produced.
     *
     * @throws MalformedValueException if the bytes are not arguments of this method
     */
    public @Nullable Object[] decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        @Nullable Object[] arguments = new @Nullable Object[parameters.size()];
        try {
            in.tuple(arguments.length);
        } catch (MalformedValueException e) {
            throw MalformedValueException.of(where, in, e);
        }
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = parameters.get(i).read(in);
        }
        in.finish();
        return arguments;
    }

    /** Returns a digest of the arguments; see {@link TypeCodec#digest}. */
    public long digest(@Nullable Object[] arguments) {
        checkCount(arguments);
        long sum = arguments.length;
        for (int i = 0; i < arguments.length; i++) {
            sum = Digests.then(sum, parameters.get(i).digest(arguments[i]));
        }
        return sum;
    }

    /**
     * Returns opaque identifiers of the parameters and nested members that are marked as sensitive. Code that displays
     * arguments uses them to mask those values, even in another version of the application.
     */
    public Set<String> sensitiveFields() {
        return sensitiveFields;
    }

    /** Returns the name of a parameter. */
    public String name(int parameter) {
        return names.get(parameter);
    }

    /** Returns whether a parameter is annotated as sensitive, or {@code masks} requires masking it. */
    public boolean isSensitive(int parameter, Masks masks) {
        return annotated.get(parameter) || masks.mustMask(where, names.get(parameter), parameter, parameters.size());
    }

    private void checkCount(@Nullable Object[] arguments) {
        if (arguments.length != parameters.size()) {
            throw new IllegalArgumentException(
                    where + ": " + arguments.length + " arguments for " + parameters.size() + " parameters");
        }
    }

    /** Returns the outlines of the classes that the arguments can contain. */
    public List<TypeOutline> outlines() {
        return parameters.stream()
                .flatMap(parameter -> parameter.outlines().stream())
                .toList();
    }
}
