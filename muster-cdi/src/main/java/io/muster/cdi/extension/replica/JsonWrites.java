package io.muster.cdi.extension.replica;

import io.muster.bytecode.ParameterNames;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.type.Masks;
import io.muster.codec.view.JsonWrite;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

/** Describes the writes of a bean for the management API. Such a call passes no interceptor. */
final class JsonWrites {
    private JsonWrites() {}

    static List<JsonWrite> of(ReplicatedBean<?> bean) {
        return StreamSupport.stream(bean.methods().spliterator(), false)
                .filter(BeanMethod.WriteMethod.class::isInstance)
                .distinct()
                .map(method -> of(bean, (BeanMethod.WriteMethod) method))
                .sorted(Comparator.comparing(JsonWrite::signature))
                .toList();
    }

    private static JsonWrite of(ReplicatedBean<?> bean, BeanMethod.WriteMethod write) {
        Method method = write.invoker().method();
        ArgumentsCodec codec = write.arguments();
        List<String> names = ParameterNames.of(method);
        return new JsonWrite(
                method.getName(),
                IntStream.range(0, codec.count())
                        .mapToObj(i -> new JsonWrite.Parameter(
                                names.get(i), codec.codecs().get(i), codec.isSensitive(i, Masks.NONE)))
                        .toList(),
                arguments -> codec.encodeCall(bean.name(), write.id(), arguments.toArray()),
                write.result(),
                (outcome, index) -> ResultCodec.open(write, outcome, index));
    }
}
