package io.muster.service.entity.internal;

import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.InternalCallers;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.internal.sql.TransactionGuard;
import io.muster.service.sharding.internal.ShardId;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Implements {@link EntityRef}. Times are milliseconds. */
record Reference<T>(EntityService service, EntityModel model, Class<T> api, Address address, Options options)
        implements EntityRef<T> {
    private static final Duration DELAY_MAX = Duration.ofDays(36_525);
    private static final Instant TIME_MAX = Instant.parse("9999-12-31T23:59:59Z");

    record Options(@Nullable String key, long delay, long notBefore, Duration timeout) {}

    private record Recorded(RpcMethod method, Bytes arguments) {}

    private EntityRef<T> with(Options changed) {
        return new Reference<>(service, model, api, address, changed);
    }

    @Override
    public EntityRef<T> key(@Nullable String key) {
        String checked =
                WriteOptions.of(options.timeout()).withIdempotencyKey(key).idempotencyKey();
        return with(new Options(checked, options.delay(), options.notBefore(), options.timeout()));
    }

    @Override
    public EntityRef<T> after(Duration delay) {
        if (delay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException("a delay of " + delay + ": use at most 100 years");
        }
        long millis = delay.isPositive() ? delay.plusNanos(999_999).toMillis() : 0;
        return with(new Options(options.key(), millis, 0, options.timeout()));
    }

    @Override
    public EntityRef<T> at(Instant time) {
        if (time.isAfter(TIME_MAX)) {
            throw new IllegalArgumentException("a delivery at " + time + ": use a time before the year 10000");
        }
        long millis = time.isAfter(Instant.EPOCH) ? time.plusNanos(999_999).toEpochMilli() : 0;
        return with(new Options(options.key(), 0, millis, options.timeout()));
    }

    @Override
    public EntityRef<T> timeout(Duration timeout) {
        return with(new Options(
                options.key(),
                options.delay(),
                options.notBefore(),
                WriteOptions.of(Waits.min(timeout, DELAY_MAX)).timeout()));
    }

    @Override
    public <U> EntityRef<U> as(Class<U> other) {
        service.checkOffers(model, other);
        return new Reference<>(service, model, other, address, options);
    }

    @Override
    public T client() {
        // Locates the shard once for all calls of this proxy, because that takes a SHA-256 hash.
        ShardId shard = service.locate(model, address.id());
        return proxy((_, method, arguments) -> send(shard, record(method, arguments), false));
    }

    @Override
    public String tell(Tell<T> tell) {
        Recorded recorded = recordOne(tell);
        try {
            return Objects.toString(send(service.locate(model, address.id()), recorded, true), "");
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }

    /** Encodes a tell without sending it. */
    StoredTell prepare(Tell<T> tell) {
        Recorded recorded = recordOne(tell);
        RpcMethod method = recorded.method();
        if (!method.rpc().persisted()) {
            throw misuse(method.name() + " of " + address
                    + " is best effort, so neither the outbox nor tellAll can store it: add persisted = true");
        }
        check(method, EntityRun.current() != null, List.of());
        return new StoredTell(
                service.locate(model, address.id()).group(),
                address,
                method.name(),
                recorded.arguments(),
                service.contexts().capture(service.shards().node().telemetry().tracer()),
                options.key(),
                options.delay(),
                options.notBefore());
    }

    private Recorded recordOne(Tell<T> tell) {
        List<Recorded> calls = new ArrayList<>();
        try {
            tell.to(proxy((_, method, arguments) -> {
                calls.add(record(method, arguments));
                Class<?> result = method.getReturnType();
                return result.isPrimitive() && result != void.class ? Array.get(Array.newInstance(result, 1), 0) : null;
            }));
            if (calls.size() != 1) {
                throw new IllegalArgumentException("a tell to " + address + " made " + calls.size()
                        + " calls, so none was sent: make exactly one");
            }
            return calls.getFirst();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new UndeclaredThrowableException(e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private T proxy(InvocationHandler handler) {
        return api.cast(Proxy.newProxyInstance(
                api.getClassLoader(), new Class<?>[] {api}, (proxy, method, arguments) -> {
                    if (method.getDeclaringClass() != Object.class) {
                        return handler.invoke(proxy, method, arguments);
                    }
                    return switch (method.getName()) {
                        case "equals" -> proxy == arguments[0];
                        case "hashCode" -> System.identityHashCode(proxy);
                        default -> "client of " + address;
                    };
                }));
    }

    private Recorded record(Method called, @Nullable Object @Nullable [] arguments) {
        RpcMethod method = model.method(called);
        if (method == null) {
            throw misuse(called.getName() + " of " + address + " cannot be called: add @Rpc to it");
        }
        service.registry().waiting().builds().announce();
        method.beforeCall(service.registry().waiting().builds());
        return new Recorded(method, method.encodeArguments(arguments == null ? new Object[0] : arguments));
    }

    private static ServiceException misuse(String text) {
        return new ServiceException(ServiceCodes.CALL_NOT_ALLOWED, ServiceException.Reason.MISUSE, text);
    }

    /** Returns the reply to a call, or the id of a tell. */
    private @Nullable Object send(ShardId shard, Recorded recorded, boolean tell) throws Throwable {
        RpcMethod method = recorded.method();
        EntityRun turn = EntityRun.current();
        List<Address> callers = turn == null || tell ? List.of() : turn.chain();
        check(method, turn != null, callers);
        if (method.rpc().persisted()) {
            return RequestKey.<@Nullable Object, Throwable>write(
                    method.name() + " of " + address,
                    options.key(),
                    key -> deliver(shard, recorded, tell, callers, key));
        }
        if (tell) {
            RequestKey.refuse("the best-effort tell " + method.name() + " to " + address);
            return WriteOutcomes.<@Nullable Object, Throwable>record(
                    () -> deliver(shard, recorded, true, callers, null));
        }
        return deliver(shard, recorded, tell, callers, null);
    }

    private @Nullable Object deliver(
            ShardId shard, Recorded recorded, boolean tell, List<Address> callers, @Nullable String given)
            throws Throwable {
        RpcMethod method = recorded.method();
        EntityRun turn = EntityRun.current();
        // A persisted method commits such a tell with its result.
        if (tell && !(method.rpc().persisted() && given == null && turn != null && turn.message() != null)) {
            service.contexts()
                    .transactions()
                    .check(method.rpc().persisted() ? "tell" : TransactionGuard.BEST_EFFORT_TELL, "tell");
        }
        if (!tell || !method.rpc().persisted()) {
            service.contexts().gate().beforeWait();
        }
        CallContexts.Values context = service.context(!method.rpc().persisted() && RequestKey.isPresent());
        if (!method.rpc().persisted()) {
            InboxCommand.Call call =
                    new InboxCommand.Call(address, method.name(), recorded.arguments(), callers, 0, context);
            return service.direct().call(shard, call, method, tell, options.timeout());
        }
        String key = given == null && turn != null && !tell ? turn.nextKey(address, method.name()) : given;
        InboxCommand.Enqueue enqueue = new InboxCommand.Enqueue(
                "",
                new InboxCommand.Call(
                        address,
                        method.name(),
                        recorded.arguments(),
                        callers,
                        tell ? 0 : key == null ? Replies.BRIEFLY : Replies.FOR_KEY_WINDOW,
                        context),
                options.delay(),
                options.notBefore());
        if (tell && key == null && turn != null && turn.message() != null) {
            service.shards().verify(shard.group());
            return turn.tell(shard, enqueue);
        }
        return tell
                ? service.stored()
                        .store(shard, enqueue, key, "", options.timeout())
                        .id()
                : service.stored().call(shard, enqueue, key, method, options.timeout(), id -> {
                    // Marks the reply for removal when the calling method ends, unless the application has chosen the
                    // idempotency key. A reply under such a key must stay.
                    if (turn != null && given == null) {
                        turn.called(id);
                    }
                });
    }

    private void check(RpcMethod method, boolean fromEntity, List<Address> callers) {
        if (method.rpc().internal() && !fromEntity && !InternalCallers.includeThisThread()) {
            throw misuse(method.name() + " of " + address + " is internal: call it from an entity or an activity");
        }
        if (callers.contains(address)) {
            throw misuse("the calls " + callers.stream().map(Address::toString).collect(Collectors.joining(" -> "))
                    + " -> " + address + " form a cycle that would wait for itself: use tell for one of them");
        }
        if (!method.rpc().persisted() && (options.key() != null || options.delay() > 0 || options.notBefore() > 0)) {
            throw misuse(method.name() + " of " + address
                    + " is best effort, so it takes no key or delay: add persisted = true");
        }
    }
}
