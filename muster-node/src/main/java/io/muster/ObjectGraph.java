package io.muster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a state field whose value has cycles, shared references or classes of other libraries. Snapshots keep the
 * identity of the objects within the field. It needs the module {@code muster-serializer-eclipse}.
 *
 * <pre>{@code
 * @ObjectGraph private Map<String, Station> stations = new HashMap<>();
 * }</pre>
 *
 * <p>The graph may hold only allowed classes. These are the field's type, the types of their fields in turn, the
 * subclasses that a sealed type permits, common classes of the JDK, and the classes named here.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface ObjectGraph {
    /**
     * {@return additional classes that the object graph may contain, such as implementations of an interface} The types
     * of their fields are allowed too.
     */
    Class<?>[] allow() default {};

    /** {@return the packages whose classes the annotated object graph may contain} Subpackages are included. */
    String[] allowPackages() default {};
}
