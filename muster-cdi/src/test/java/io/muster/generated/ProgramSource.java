package io.muster.generated;

import io.muster.generated.Program.Hierarchy;
import io.muster.generated.Program.Mistake;
import io.muster.generated.Program.Role;
import io.muster.generated.Program.Seeds;
import io.muster.generated.Program.Style;
import io.muster.generated.Program.View;
import java.util.Map;

/**
 * Writes the classes of a {@link Program}. Its caller takes the name of an item to store, or an empty text to read.
 * Values that differ between runs stand in angle brackets.
 *
 * @param redeclares whether the bean overrides what it inherits, as MUSTER-1019 asks on a container that misses bridges
 */
record ProgramSource(Program program, boolean redeclares) {
    private static final String IMPORTS = """
        import io.muster.cdi.*;
        import jakarta.annotation.*;
        import jakarta.enterprise.context.*;
        import jakarta.enterprise.event.*;
        import jakarta.inject.*;
        import jakarta.interceptor.*;
        import java.lang.annotation.*;
        import java.time.*;
        import java.util.*;
        import java.util.concurrent.*;
        import java.util.function.*;
            import vendor.Library.*;
        """;

    private static final String VALUES = """
        class Item {
            String name;
            String id;
            int count;
            List<String> tags = new ArrayList<>();
            static Item of(String name, String id) { Item it = new Item(); it.name = name; it.id = id; return it; }
            void setId(String id) { this.id = id; }
            Item self() { return this; }
            List<String> tags() { return tags; }
            void raise() { count++; }
            @Override public String toString() { return "<" + name + "=" + id + tags + ">" + count; }
        }
        class Code {
            private final int length;
            Code(String text) { length = text.length(); }
            @Override public String toString() { return "code " + length; }
        }
        interface Price {}
        record Flat(int cents) implements Price {}
        class Folder {
            Folder parent;
            final List<Folder> children = new ArrayList<>();
            void add() { Folder child = new Folder(); child.parent = this; children.add(child); }
            @Override public String toString() { return parent == null ? "" + children : "" + parent.children.size(); }
        }
        record Raised(String name) {}
        interface Stamp { default void apply(Item item) { item.setId($id); } }
        @ApplicationScoped class Ids {
            static int calls;
            static Runnable hook;
            final List<Runnable> listeners = new ArrayList<>();
            void listen(Runnable listener) { listeners.add(listener); }
            static int count() { return ++calls; }
            static String next() { return $id; }
            static void fill(Item item) { item.setId($id); }
            static void fill(String[] box) { box[0] = $id; }
            void stamp(Item item) { item.setId($id); }
        }
        @InterceptorBinding @Retention(RetentionPolicy.RUNTIME) @interface Passed {}
        @Passed @Interceptor @Priority(100) class Passing {
            @AroundInvoke Object pass(InvocationContext call) throws Exception { return call.proceed(); }
        }
        """;

    /** Returns the text of each file, by the name of its public class. */
    Map<String, String> files() {
        boolean own = hierarchy() == Hierarchy.OWN;
        String modifiers = switch (hierarchy()) {
            case HIDDEN_BASE, HIDDEN_GENERIC_BASE -> "abstract";
            case HIDDEN_CONCRETE_BASE -> "";
            default -> "public abstract";
        };
        String base = modifiers + " class Base" + (isGeneric() ? "<K>" : "") + " {\n" + (own ? "" : members()) + "}\n";
        return Map.of(
                "Caller",
                file(caller() + VALUES + Collaborator.CLASSES),
                "Base",
                file(base),
                "Api",
                file(api()),
                program.bean(),
                file(header() + " {\n" + (own ? members() : overrides()) + ownMembers() + "}\n"));
    }

    private String file(String text) {
        Collaborator other = program.flow().collaborator();
        boolean misplaced = has(Mistake.COLLABORATOR_IN_WRITE);
        Program.Source source = program.flow().source();
        Program.Background background = program.flow().background();
        boolean changes = has(Mistake.BACKGROUND_CHANGE);
        return "package shop.p" + program.seed() + ";\n" + IMPORTS
                + text.replace("$field", other.field())
                        .replace(
                                "$behindBean",
                                background.inBean.replace("$act", changes ? "raise(\"a\")" : "items.size()"))
                        .replace(
                                "$behindCaller",
                                background.inCaller.replace("$act", changes ? "api.raise(\"a\")" : "bean.size()"))
                        .replace("$intoBean", other.injectInto("bean"))
                        .replace("$intoCaller", other.injectInto("it"))
                        .replace("$inWrite", when(misplaced, other.statement) + other.harmless)
                        .replace("$inCaller", when(!misplaced, other.statement))
                        .replace(
                                "$id",
                                "String.valueOf(" + (has(Mistake.LOCAL_VALUE) ? source.local : source.replicated) + ")")
                        .replace("$write", program.shape().style() == Style.METHOD ? "@Replicated" : "@Write")
                        .replace("$visible", program.shape().visibility())
                        .replace("$Bean", program.bean());
    }

    private Hierarchy hierarchy() {
        return program.shape().hierarchy();
    }

    private boolean isGeneric() {
        return hierarchy().name().contains("GENERIC");
    }

    private boolean has(Mistake mistake) {
        return program.mistake() == mistake;
    }

    private static String when(boolean condition, String text) {
        return condition ? text + "\n" : "";
    }

    private String api() {
        String put = switch (program.shape().view()) {
            case INTERFACE -> "Item put(String key, Item item);";
            case GENERIC_INTERFACE -> "T put(String key, T item);";
            case COVARIANT_INTERFACE -> "Object put(String key, Item item);";
            case DEFAULT_WRITE ->
                "T put(String key, T item);" + " $write default T store(String key, T item) { return put(key, item); }";
            default -> "";
        };
        return "public interface Api<T> {\n" + put + "\nvoid raise(String key);\n"
                + when(has(Mistake.DEFAULT_CALLS_WRITE), "default void again(String key) { raise(key); }") + "}\n";
    }

    private String header() {
        boolean singleton = program.role() == Role.SINGLETON;
        return switch (program.shape().style()) {
                    case METHOD -> when(!singleton, "@ApplicationScoped");
                    case CLASS -> "@Replicated\n";
                    case STEREOTYPE -> """
                    @jakarta.enterprise.inject.Stereotype @Replicated @ApplicationScoped
                    @Retention(RetentionPolicy.RUNTIME) @interface Shared {}
                    @Shared
                    """;
                }
                + when(singleton, "@Singleton")
                + when(program.role() == Role.RESOURCE, "@jakarta.ws.rs.Path(\"$Bean\")")
                + when(program.role() == Role.INTERCEPTED, "@Passed")
                + "public class $Bean extends Base" + (isGeneric() ? "<String>" : "") + " implements Api<Item>";
    }

    private String members() {
        return """
            %s final Map<String, Item> items = new TreeMap<>();
            %s;
            @Inject Ids ids; $field
            $write $visible Item put(%s key, Item item) {
                $inWrite %s %s %s
                items.put(key.toString(), item);
                return item;
            }
            $visible String show() { return items.values() + " " + %s; }
            """.formatted(
                        when(has(Mistake.STATIC_STATE), "static"),
                        program.stored().field,
                        isGeneric() ? "K" : "String",
                        program.flow().way().code,
                        program.stored().change,
                        when(has(Mistake.STATIC_IN_HELPER), "item.count = Ids.count();"),
                        program.stored().shown);
    }

    private String overrides() {
        return when(redeclares || hierarchy() == Hierarchy.GENERIC_OVERRIDE, """
            @Override $write $visible Item put(String key, Item item) { return super.put(key, item); }
            @Override $visible String show() { return super.show(); }
            """);
    }

    private String ownMembers() {
        String seed = "items.put(\"first\", Item.of(\"first\", "
                + (program.seeds() == Seeds.CONSTANT ? "\"1\"" : "\"\" + UUID.randomUUID()") + "));";
        return """
            public $Bean() { %s }
            @PostConstruct void fill() { %s $behindBean }
            static $Bean plain() {
                    $Bean bean = new $Bean(); bean.ids = new Ids(); $intoBean bean.fill(); return bean;
                }
            %s public void raise(String key) { items.get(key).raise(); }
            public Item find(String key) { return items.get(key); }
            """.formatted(
                                when(program.seeds() == Seeds.CONSTRUCTOR, seed),
                                when(program.seeds() == Seeds.CONSTANT || program.seeds() == Seeds.CALLBACK, seed),
                                when(!has(Mistake.UNMARKED_WRITE), "$write"))
                + when(
                        program.shape().overloaded(),
                        "public int put(Integer left, Integer right) { return left + right; }")
                + when(
                        program.role() == Role.OBSERVER,
                        "$write void on(@Observes Raised event) { raise(event.name()); }")
                + when(program.role() == Role.RESOURCE, "@jakarta.ws.rs.GET")
                + when(
                        program.role() == Role.GAUGE,
                        "@org.eclipse.microprofile.metrics.annotation.Gauge(unit = \"none\")")
                + "public int size() { return items.size(); }\n"
                + when(has(Mistake.HELPER_CALLS_WRITE), "void again(String key) { raise(key); }")
                + when(has(Mistake.IDENTITY), "$write public void remove(Item item) { items.values().remove(item); }");
    }

    private String caller() {
        View view = program.shape().view();
        String put = switch (view) {
            case CLASS -> "bean.put";
            case BASE ->
                hierarchy() == Hierarchy.OWN ? "bean.put" : "((Base" + (isGeneric() ? "<String>" : "") + ") bean).put";
            case METHOD_REFERENCE -> "((BiFunction<String, Item, Item>) bean::put).apply";
            case DEFAULT_WRITE -> "api.store";
            default -> "api.put";
        };
        String next = switch (program.mistake()) {
            case HELPER_CALLS_WRITE -> "bean.again(name);";
            case DEFAULT_CALLS_WRITE -> "api.again(name);";
            case CHANGED_RESULT -> "bean.find(name).raise();";
            case RETURNED_RESULT -> "Item found = bean.find(name); found.raise(); answer += found;";
            case READ_ARGUMENT -> "answer += item.id == null && item.tags.isEmpty();";
            case IDENTITY -> "bean.remove(bean.find(name));";
            default ->
                program.role() == Role.OBSERVER
                        ? "if (events == null) bean.on(new Raised(name)); else events.fire(new Raised(name));"
                        : "api.raise(name);";
        };
        return """
            @ApplicationScoped public class Caller implements UnaryOperator<String> {
                @Inject $Bean bean;
                @Inject Api<Item> api;
                @Inject Event<Raised> events;
                @Inject jakarta.enterprise.context.control.RequestContextController requests;
                    $field
                    @PostConstruct void start() { $behindCaller }
                    public static Caller plain() {
                        Caller it = new Caller(); it.api = it.bean = $Bean.plain(); $intoCaller return it;
                    }
                    @Override public String apply(String name) {
                        Helpers.TENANT.set("red");
                        if (requests != null) requests.activate();
                        try { return serve(name); }
                        finally { Helpers.TENANT.remove(); if (requests != null) requests.deactivate(); }
                    }
                    private String serve(String name) {
                        if (name.isEmpty()) return bean.size() + bean.show() + Helpers.POST.sent;
                        Item item = Item.of(name, null);
                        $inCaller
                    String answer = String.valueOf(%s(name, item));
                    %s
                    return answer;
                }
            }
            """.formatted(put, next);
    }
}
