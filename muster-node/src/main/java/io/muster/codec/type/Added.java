package io.muster.codec.type;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record component or sealed subclass that was added to one of Muster's stored types after its first published
 * version. While such a component is null, zero or false, its record has the same bytes and digest as without the
 * component.
 *
 * <p>A node that lacks its {@link #level} discards an added component, and halts when it reads an added subclass. Write
 * either only if that level is within the floor, or the group has reached it.
 *
 * <p>A client may lack a level that its group has reached. It would take an unknown component beside a missing one for
 * a rename, and refuse the record. From {@link #COMPLETE_FROM} on, a component that is set is therefore written with
 * all components before it.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Added {
    /** The first level whose components are written with all earlier ones. Lower levels keep their stored bytes. */
    int COMPLETE_FROM = 9;

    /** {@return the service's command level that introduced the annotated record component or type} */
    int level();
}
