package io.muster.service.internal;

import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.question.Body;
import io.muster.spi.ValueCodec;
import java.util.List;

/** The codecs of the services' own types. They ignore the application's value codecs, so no user code runs in apply. */
public final class ServiceCodecs {
    private static final Codecs CODECS = new Codecs(List.of(new BytesCodec()));

    private ServiceCodecs() {}

    /** Returns the codec of a record, sealed interface or scalar. The names of variants and components are stored. */
    public static synchronized <T> TypeCodec<T> of(Class<T> type) {
        return CODECS.of(type, type.getSimpleName());
    }

    /** Returns the codec of a question or an answer, which is that of {@link #of}. */
    public static <T> Body<T> body(Class<T> type) {
        return Body.of(of(type));
    }

    private static final class BytesCodec implements ValueCodec<Bytes> {
        @Override
        public Class<Bytes> type() {
            return Bytes.class;
        }

        @Override
        public byte[] encode(Bytes value) {
            return value.array();
        }

        @Override
        public Bytes decode(byte[] bytes) {
            return bytes.length == 0 ? Bytes.EMPTY : Bytes.of(bytes);
        }
    }
}
