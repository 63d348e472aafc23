package io.muster.service.entity.internal;

import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.Bytes;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;

/** The {@link EntityContext} of whichever entity runs on the calling thread. */
public final class CurrentEntity implements EntityContext {
    /** The only instance. */
    public static final EntityContext CONTEXT = new CurrentEntity();

    private CurrentEntity() {}

    private static EntityRun turn() {
        EntityRun turn = EntityRun.current();
        if (turn == null) {
            throw new IllegalStateException(
                    "no entity runs on this thread: use EntityContext only inside an @Rpc or @OnIdle method");
        }
        return turn;
    }

    @Override
    public String type() {
        return turn().address().type();
    }

    @Override
    public String id() {
        return turn().address().id();
    }

    @Override
    public long token() {
        return turn().token();
    }

    @Override
    public String messageId() {
        Inboxes.Message message = turn().message();
        return message == null ? "" : message.id();
    }

    @Override
    public int delivery() {
        Inboxes.Message message = turn().message();
        return message == null ? 1 : message.failures() + 1;
    }

    @Override
    public <S> Optional<S> state(Class<S> type) {
        return turn().state(type);
    }

    @Override
    public void save(Object state) {
        turn().save(state instanceof Enum<?> constant ? constant.getDeclaringClass() : state.getClass(), state);
    }

    @Override
    public <S> void save(Class<S> type, S state) {
        turn().save(type, Objects.requireNonNull(state, "state"));
    }

    @Override
    public void clear() {
        turn().replaceState(Bytes.EMPTY);
    }

    @Override
    public Connection connection() {
        return turn().connection();
    }

    @Override
    public <T> EntityRef<T> self(Class<T> api) {
        return turn().entities().of(type(), api).ref(id());
    }

    @Override
    public String shard() {
        return turn().shard().name();
    }

    @Override
    public boolean cancelRequested() {
        return turn().cancelRequested();
    }
}
