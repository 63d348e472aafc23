package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.bytecode.NormalizedClass.Part;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names of the files and properties in the code that {@link WriteInputs} reaches. If that code computes a name,
 * each of its string constants may be the name, and each concatenation or format is a pattern for it. This class is not
 * thread-safe.
 */
public final class InputNames {
    private static final Pattern CONFIG_LOOKUP = Pattern.compile(
            "(org/eclipse/microprofile|io/smallrye|io/helidon(/common)?)/config/\\w*Config\\.get(\\w*Values?)?");
    private static final Pattern SYSTEM_LOOKUP =
            Pattern.compile("java/lang/(System\\.(getProperty|getProperties|getenv)|Integer\\.getInteger"
                    + "|Long\\.getLong|Boolean\\.getBoolean)");

    /** Matches the place of a value in the recipe of a concatenation, or in a format. */
    private static final Pattern HOLE = Pattern.compile("(\\x01|%\\d*[sd])+");

    private static final Pattern PART_OF_NAME = Pattern.compile("(?=.*[A-Za-z])(?=.*[./_-])\\S{2,200}");

    /** The kinds of instructions that take nothing from the stack and have no other effect. */
    private static final Set<Opcode.Kind> PLAIN = Set.of(Opcode.Kind.NOP, Opcode.Kind.CONSTANT, Opcode.Kind.LOAD);

    private final Set<String> texts = new HashSet<>();
    private final Set<String> files = new HashSet<>();
    private final Set<String> prefixes = new HashSet<>();
    private final Lookups config = new Lookups();
    private final Lookups system = new Lookups();
    private boolean loadsResources;
    private @Nullable Predicate<String> computedFile;

    /** The names that code looks up in one source of properties. */
    private static final class Lookups {
        final Set<String> names = new HashSet<>();
        boolean computed;
    }

    InputNames() {}

    /**
     * Returns the values of the properties that the code can read. Muster's own are left out, because they identify
     * the node.
     *
     * @param known the names in the application's configuration
     * @param values returns a value from that configuration, or null
     */
    public Map<String, String> properties(Supplier<Iterable<String>> known, Function<String, @Nullable String> values) {
        Map<String, String> found = new HashMap<>();
        Set<String> names = new HashSet<>(config.names);
        if (config.computed || !prefixes.isEmpty()) {
            Predicate<String> computed = matcher(config.computed ? texts : Set.of());
            for (String name : known.get()) {
                String dotted = name.toLowerCase(Locale.ROOT).replace('_', '.');
                if (computed.test(name)
                        || (dotted.contains(".") && computed.test(dotted))
                        || prefixes.stream().anyMatch(prefix -> name.startsWith(prefix) || dotted.startsWith(prefix))) {
                    names.add(name);
                }
            }
        }
        names.forEach(name -> put(found, name, values.apply(name)));
        for (Map<?, ?> source : List.<Map<?, ?>>of(System.getProperties(), System.getenv())) {
            Predicate<String> read = matcher(system.computed ? texts : system.names);
            source.forEach(
                    (name, value) -> put(found, name.toString(), read.test(name.toString()) ? value.toString() : null));
        }
        return found;
    }

    private static void put(Map<String, String> found, String name, @Nullable String value) {
        if (value != null && !isOfMuster(name)) {
            found.merge(name, value, (first, second) -> first + "\n" + second);
        }
    }

    private static boolean isOfMuster(String name) {
        return name.startsWith("muster.") || name.startsWith("MUSTER_");
    }

    /**
     * Returns whether the release covers all properties behind an injection point that a write uses.
     *
     * @param local the names in {@code muster.node.local}
     */
    public static boolean isInRelease(AnnotatedElement point, Type declared, Set<String> local) {
        InputNames found = new InputNames();
        found.addInjected(point);
        if (declared instanceof Class<?> type) {
            prefix(type, "ConfigMapping")
                    .or(() -> prefix(type, "ConfigProperties"))
                    .ifPresent(found::addPrefix);
        }
        List<String> all = Stream.concat(found.config.names.stream(), found.prefixes.stream())
                .toList();
        return !all.isEmpty()
                && all.stream()
                        .noneMatch(name -> isOfMuster(name)
                                || local.stream()
                                        .anyMatch(each -> each.equals(name)
                                                || found.prefixes.stream().anyMatch(each::startsWith)));
    }

    /** Returns the texts that may be names of resources. */
    Set<String> files() {
        return files;
    }

    /** Returns whether the code loads any resource, under whatever name. */
    boolean loadsResources() {
        return loadsResources;
    }

    /** Returns whether the code can read a resource. Call this method after the last addition. */
    boolean mayRead(String file) {
        if (computedFile == null) {
            computedFile = matcher(loadsResources ? files : Set.of());
        }
        return files.contains(file)
                || computedFile.test(file)
                // The name of a resource bundle lacks the locale and the extension.
                || computedFile.test(file.replaceFirst("(_\\w+)?\\.properties$", ""))
                || (config.computed && ContentRules.holdsProperties(file));
    }

    private static Predicate<String> matcher(Set<String> names) {
        List<Pattern> patterns = names.stream()
                .filter(name -> HOLE.matcher(name).find()
                        && PART_OF_NAME
                                .matcher(HOLE.matcher(name).replaceAll(""))
                                .matches())
                .map(name -> Stream.of(HOLE.split(name, -1)).map(Pattern::quote).collect(Collectors.joining(".*")))
                .map(Pattern::compile)
                .toList();
        return name -> names.contains(name)
                || patterns.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }

    /**
     * Adds the names in a method. Of a library, only constant names of files and of the application's properties count:
     * libraries look up many settings of the machine.
     */
    void add(Class<?> type, Part method, boolean library) {
        for (String text : method.strings) {
            if (!library) {
                texts.add(text);
            }
            if (!library || (text.contains(".") && !HOLE.matcher(text).find())) {
                files.addAll(UnlistedFiles.resourceNames(type, text));
            }
        }
        for (Use member : method.members) {
            String name = member.owner() + "." + member.name();
            loadsResources |= member.name().matches("get(System)?Resource.*|getBundle|resources");
            if (CONFIG_LOOKUP.matcher(name).matches()) {
                // Helidon's configuration is a tree, so a name also stands for everything below it.
                boolean constant = addArguments(method, member, text -> {
                    config.names.add(text);
                    if (member.name().equals("get")) {
                        prefixes.add(text + ".");
                    }
                });
                config.computed |= !constant && !library;
            } else if (!library && SYSTEM_LOOKUP.matcher(name).matches()) {
                system.computed |= !addArguments(method, member, system.names::add);
            }
        }
    }

    /** Passes on the constant first arguments of the calls of a lookup. Returns whether all of them are constant. */
    private static boolean addArguments(Part method, Use lookup, Consumer<String> names) {
        int count = ClassFile.Descriptor.of(lookup.descriptor()).parameters().size();
        boolean constant = true;
        for (MethodBody body : method.bodies) {
            List<Instruction> code = body.instructions();
            for (int i = 0; i < code.size(); i++) {
                constant &= !isCall(code.get(i).lambda(), lookup);
                if (isCall(code.get(i).use(), lookup)) {
                    Optional<String> name = firstArgument(code, i, count);
                    name.ifPresent(names);
                    constant &= name.isPresent();
                }
            }
        }
        return constant;
    }

    private static boolean isCall(@Nullable Use use, Use lookup) {
        return use != null && use.owner().equals(lookup.owner()) && use.method().equals(lookup.method());
    }

    private static Optional<String> firstArgument(List<Instruction> code, int call, int count) {
        for (int i = call; i > call - count; i--) {
            Opcode opcode = code.get(i - 1).opcode();
            if (ClosedCode.isJoin(code, i) || (!PLAIN.contains(opcode.kind()) && opcode != Opcode.GETSTATIC)) {
                return Optional.empty();
            }
        }
        return Optional.ofNullable(code.get(call - count).constant()).map(MethodBody.Constant::text);
    }

    /** Adds the properties that the container injects into a field or parameter. */
    void addInjected(AnnotatedElement point) {
        Optional<String> name = Declarations.attribute(point, "ConfigProperty", "name");
        Consumer<String> add = isContainer(point) ? this::addWithElements : config.names::add;
        name.filter(text -> !text.isEmpty()).ifPresent(add);
        prefix(point, "ConfigProperties").ifPresent(this::addPrefix);
        if (point instanceof Field field) {
            Class<?> owner = field.getDeclaringClass();
            name.filter(String::isEmpty).ifPresent(_ -> add.accept(owner.getCanonicalName() + "." + field.getName()));
            prefix(owner, "ConfigProperties")
                    .ifPresent(prefix -> add.accept(
                            prefix + name.filter(text -> !text.isEmpty()).orElse(field.getName())));
        }
    }

    private static boolean isContainer(AnnotatedElement point) {
        Type declared = point instanceof Field field
                ? field.getGenericType()
                : point instanceof Parameter parameter ? parameter.getParameterizedType() : Object.class;
        return declared.getTypeName().contains("[")
                || Declarations.classes(declared)
                        .anyMatch(each -> Map.class.isAssignableFrom(each) || Collection.class.isAssignableFrom(each));
    }

    /** A runtime may collect a container from {@code name[0]}, {@code name.key} or their environment variables. */
    private void addWithElements(String name) {
        config.names.add(name);
        addPrefix(name + "[");
        addPrefix(name + ".");
        addPrefix(name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", ".") + ".");
    }

    /** Adds the properties behind a method of an interface, if SmallRye maps the interface to the configuration. */
    void addMapped(Class<?> type, String method) {
        prefix(type, "ConfigMapping").ifPresent(prefix -> {
            for (Method each : type.getMethods()) {
                if (each.getName().equals(method)) {
                    String words = method.replaceAll("(?<=.)[A-Z]", "-$0").toLowerCase(Locale.ROOT);
                    for (String name : List.of(
                            words,
                            words.replace('-', '_'),
                            Declarations.attribute(each, "WithName", "value").orElse(method))) {
                        config.names.add(prefix + name);
                        addPrefix(prefix + name + "[");
                        addPrefix(Declarations.has(each, "WithParentName") ? prefix : prefix + name + ".");
                    }
                }
            }
        });
    }

    private void addPrefix(String prefix) {
        if (!prefix.isEmpty()) {
            prefixes.add(prefix);
        }
    }

    private static Optional<String> prefix(AnnotatedElement element, String annotation) {
        return Declarations.attribute(element, annotation, "prefix")
                .map(prefix -> prefix.isEmpty() || prefix.endsWith("unconfiguredprefix") ? "" : prefix + ".");
    }
}
