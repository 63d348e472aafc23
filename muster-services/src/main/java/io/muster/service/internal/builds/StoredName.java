package io.muster.service.internal.builds;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A name under which the services store work or data of the application.
 *
 * @param scope what the name is unique in, such as a consumer's topic; empty for the whole cluster
 * @param derived whether a refactoring changes the name
 */
public record StoredName(Kind kind, String scope, String name, boolean derived, Source source) {
    /** What a name stands for, with the edit that keeps a former name. Nodes store the names of these constants. */
    public enum Kind {
        CONSUMER("Set name = \"%s\" in @TopicConsumer on"),
        SCHEDULE("Set name = \"%s\" in @ClusterScheduled on"),
        SINGLETON("Set name = \"%s\" in @ClusterSingleton on"),
        JOB("Set name = \"%s\" in @Job on"),
        WORKFLOW("Set name = \"%s\" in @Workflow on"),
        ACTIVITY("Set name = \"%s\" in @Activity on"),
        ENTITY("Set name = \"%s\" in @ClusterEntity on"),
        ENTITY_METHOD("Set name = \"%s\" in @Rpc on"),
        COLLECTION("Write @Named(\"%s\") on"),
        TOPIC("Write @Named(\"%s\") on"),
        ADOPTED_SCHEDULE("Add @Formerly(\"%s\") to"),
        VALUE_CLASS("Add @Formerly(\"%s\") to");

        private final String edit;

        Kind(String edit) {
            this.edit = edit;
        }

        String edit(String formerName) {
            return edit.replace("%s", formerName);
        }

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /**
     * The code that declares a name.
     *
     * @param bean the binary name of the bean class
     * @param shape a hash of that class's code, without the names of classes
     * @param where the annotated class or member, such as {@code Billing.charge}
     */
    public record Source(String bean, int shape, String where) {
        static final Source UNKNOWN = new Source("", 0, "");
    }

    /** Returns a name that was found in stored data. Only its form tells whether it derives from a class. */
    public static StoredName found(Kind kind, String scope, String name) {
        return new StoredName(
                kind, scope, name, name.matches("\\p{Lu}[\\p{L}\\w$]*(\\.[\\p{L}\\w$]+)?"), Source.UNKNOWN);
    }

    String id() {
        return kind + "/" + scope + "/" + name;
    }

    /** Returns whether both names seem to belong to one piece of code, even if nothing else relates their builds. */
    boolean resembles(StoredName other) {
        if (source.equals(Source.UNKNOWN)) {
            String theirs = other.source.where();
            return name.contains(".") ? sharedParts(other) > 0 : name.contains(theirs) || theirs.contains(name);
        }
        return source.bean().equals(other.source.bean()) || source.shape() == other.source.shape();
    }

    /** Counts the names of the class and of the member that both declarations have in common. */
    int sharedParts(StoredName other) {
        List<String> parts = List.of((source.equals(Source.UNKNOWN) ? name : source.where()).split("\\.", -1));
        return (int) Stream.of(other.source.where().split("\\.", -1))
                .filter(parts::contains)
                .count();
    }
}
