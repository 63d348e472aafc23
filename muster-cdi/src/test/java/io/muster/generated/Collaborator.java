package io.muster.generated;

import java.util.List;

/**
 * A use of a library, a request or a guarded bean in a {@link Program}. Its statement is right in the caller, and a
 * mistake in the write. Its harmless relative always stands in the write.
 */
enum Collaborator {
    NONE("", "", ""),
    TOKEN("item.tags().add(Codes.next());", "item.count += Codes.width(item.name);", ""),
    SHARED_GENERATOR("item.tags().add(Codes.shared().draw());", "item.count += Codes.shared().length();", ""),
    LIBRARY_STATE("item.count += Helpers.SERIAL.next();", "item.count += new Serial().next();", ""),
    EFFECT("Helpers.POST.send(item.name);", "System.getLogger(\"shop\").isLoggable(System.Logger.Level.INFO);", ""),
    INJECTED_EFFECT("other.send(item.name);", "item.count += other.postage();", "Postman"),
    DEFAULT_METHOD("new Notice() {}.send(item);", "item.count += new Notice() {}.pages();", ""),
    CALLBACK("Codes.once(() -> Helpers.POST.send(item.name));", "Codes.once(item::raise);", ""),
    THREAD_LOCAL("item.count += Helpers.TENANT.get().length();", "", ""),
    REQUEST_BEAN("item.count += other.rank();", "", "Visitor"),
    GUARD("other.lock(item.name);", "other.touch();", "$BeanVault");

    /** The classes of the library, which lies outside the application. */
    static final String LIBRARY = """
            package vendor;
            import java.util.*;
            public class Library {
                public interface Step { void run(); }
                public interface Postman { void send(String text); int postage(); }
                public static class Serial { private int last; public int next() { return ++last; } }
                public static class Post {
                    public final List<String> sent = new ArrayList<>();
                    public void send(String text) { sent.add(text); }
                }
                public static class Codes {
                    private static final Codes SHARED = new Codes();
                    private final java.util.function.Supplier<Random> source = Random::new;
                    public static Codes shared() { return SHARED; }
                    public static String next() { return UUID.randomUUID().toString(); }
                    public static int width(String text) { return text.strip().length(); }
                    public static void once(Step step) { step.run(); }
                    public String draw() { return "" + source.get().nextLong(); }
                    public int length() { return 8; }
                }
            }
            """;

    /** The classes of the application. The guard denies the item b. */
    static final String CLASSES = """
            class Helpers {
                static final Post POST = new Post();
                static final Serial SERIAL = new Serial();
                static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "");
                static void guard(Object name) { if (name.equals("b")) throw new IllegalStateException("denied"); }
            }
            interface Notice {
                default void send(Item item) { Helpers.POST.send(item.name); }
                default int pages() { return 1; }
            }
            @jakarta.inject.Qualifier @Retention(RetentionPolicy.RUNTIME) @interface Own {}
            @Own @ApplicationScoped class Courier implements Postman {
                public void send(String text) { Helpers.POST.send(text); }
                public int postage() { return 2; }
            }
            @RequestScoped class Visitor { int rank() { return 3; } }
            @InterceptorBinding @Retention(RetentionPolicy.RUNTIME) @interface Locked {}
            @Locked @Interceptor @Priority(200) class Denial {
                @AroundInvoke Object deny(InvocationContext call) throws Exception {
                    Helpers.guard(call.getParameters()[0]);
                    return call.proceed();
                }
            }
            @ApplicationScoped class $BeanVault {
                private int uses;
                @Locked @Replicated public void lock(String name) { uses++; }
                @Replicated public void touch() { uses++; }
            }
            """;

    final String statement;
    final String harmless;
    private final String type;

    Collaborator(String statement, String harmless, String type) {
        this.statement = statement;
        this.harmless = harmless;
        this.type = type;
    }

    /** Returns the declaration of the field {@code other}. */
    String field() {
        return type.isEmpty() ? "" : "@Inject " + (this == INJECTED_EFFECT ? "@Own " : "") + type + " other;";
    }

    /** Returns the statement that sets that field in a plain object, as the container would. */
    String injectInto(String target) {
        return switch (this) {
            case INJECTED_EFFECT -> target + ".other = new Courier();";
            case REQUEST_BEAN -> target + ".other = new Visitor();";
            case GUARD -> target + ".other = new $BeanVault() { public void lock(String it) { Helpers.guard(it); } };";
            default -> "";
        };
    }

    /** Returns the further bean classes of a program. */
    List<String> beans(Program program) {
        return switch (this) {
            case INJECTED_EFFECT -> List.of("Courier");
            case REQUEST_BEAN -> List.of("Visitor");
            case GUARD -> List.of(program.bean() + "Vault", "Denial");
            default -> List.of();
        };
    }
}
