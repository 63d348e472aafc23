package io.muster.service.outbox.internal;

import io.muster.codec.TypeCodec;
import io.muster.service.entity.internal.StoredTell;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.topic.internal.StoredPublication;
import io.muster.service.workflow.internal.StoredStart;

/** What a row does. The names of the variants and of their components are stored in the application's database. */
sealed interface RowAction {
    TypeCodec<RowAction> CODEC = ServiceCodecs.of(RowAction.class);

    record Start(String key, StoredStart start) implements RowAction {}

    record Signal(String type, String key, String name, Bytes value) implements RowAction {}

    record Tell(StoredTell tell) implements RowAction {}

    record Publish(StoredPublication message) implements RowAction {}

    /** Returns the kind that operators see. */
    default String kind() {
        return switch (this) {
            case Start it -> it.start().job() ? "job" : "start";
            case Signal _ -> "signal";
            case Tell _ -> "tell";
            case Publish _ -> "publish";
        };
    }

    /** Returns the target that operators see. */
    default String target() {
        return switch (this) {
            case Start it -> it.start().type() + "/" + it.key();
            case Signal it -> it.type() + "/" + it.key();
            case Tell it -> it.tell().to().type() + "/" + it.tell().to().id();
            case Publish it -> it.message().topic();
        };
    }
}
