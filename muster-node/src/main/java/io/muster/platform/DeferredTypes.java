package io.muster.platform;

import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the types that stand for work which is still running, or which begins only with a subscription. */
public final class DeferredTypes {
    private static final String UNI = "io.smallrye.mutiny.Uni";

    /** Muster depends on none of the libraries, so it knows their types by name. */
    private static final Pattern NAMES = Pattern.compile(String.join(
            "|",
            "java\\.util\\.concurrent\\.(Future|CompletionStage|Flow\\$Publisher)",
            "org\\.reactivestreams\\.Publisher",
            "io\\.smallrye\\.mutiny\\.Uni",
            "io\\.vertx\\.core\\.(Future|streams\\.ReadStream)",
            "(io\\.reactivex(\\.rxjava3\\.core)?|rx)\\.(Single|Maybe|Completable|Observable)(Source)?",
            "org\\.eclipse\\.microprofile\\.reactive\\.streams\\.operators\\.(PublisherBuilder|CompletionRunner)",
            "kotlinx\\.coroutines\\.(Job|flow\\.Flow)"));

    private static final ClassValue<Boolean> DEFERRED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return supertype(type, NAMES.asMatchPredicate()) != null;
        }
    };

    private DeferredTypes() {}

    /** Returns whether a type is a future, a publisher or one of their kin from a reactive library. */
    public static boolean isDeferred(Class<?> type) {
        return DEFERRED.get(type);
    }

    /** Returns Mutiny's interface {@code Uni} if a type is one, or else null. */
    public static @Nullable Class<?> asUni(Class<?> type) {
        return isDeferred(type) ? supertype(type, UNI::equals) : null;
    }

    private static @Nullable Class<?> supertype(@Nullable Class<?> type, Predicate<String> wanted) {
        if (type == null || wanted.test(type.getName())) {
            return type;
        }
        Class<?> found = supertype(type.getSuperclass(), wanted);
        for (Class<?> parent : type.getInterfaces()) {
            found = found == null ? supertype(parent, wanted) : found;
        }
        return found;
    }
}
