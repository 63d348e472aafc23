package io.muster.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Injects the bean of one node into a parameter of a {@link MusterTest} method:
 *
 * <pre>{@code
 * @Test
 * void bothSeeIt(@OnNode("n1") Ledger here, @OnNode("n2") Ledger there) {
 *     here.add(5);
 *     assertEquals(5, there.total());
 * }
 * }</pre>
 *
 * <p>The reference belongs to the application instance that was running when the test began. After its node crashes or
 * restarts, get a new reference from {@link Sim#bean}.
 */
@Documented
@Target(ElementType.PARAMETER)
@Retention(RetentionPolicy.RUNTIME)
public @interface OnNode {
    /**
     * The id of the node.
     *
     * @return an id such as {@code n1}
     */
    String value();
}
