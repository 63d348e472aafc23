package io.muster.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs each test of a class on its own simulated cluster. Each node runs the application in its own CDI container. All
 * nodes run in this process on the test thread, with a simulated network, simulated disks and virtual time. All
 * randomness derives from the seed, so a failure is reproducible.
 *
 * <pre>{@code
 * @MusterTest(nodes = 3, seed = 42)
 * class LedgerTest {
 *     @Test
 *     void aWriteSurvivesItsLeader(@OnNode("n1") Ledger ledger, Sim sim) {
 *         ledger.add(5);
 *         sim.crash(sim.leader());
 *         sim.restartAll();
 *         sim.converge();
 *         assertEquals(5, sim.bean("n2", Ledger.class).total());
 *         sim.checkLinearizable();
 *     }
 * }
 * }</pre>
 *
 * <p>With {@code @RepeatedTest(100)} instead of {@code @Test}, each repetition uses the next seed. A failure reports
 * its seed; {@code -Dmuster.sim.seed=48} repeats that seed.
 *
 * <p>A test that fails after faults is rerun with some faults omitted, to find the ones that cause the failure. The
 * reruns use new instances of the test class, include its {@code @BeforeEach} and {@code @AfterEach} methods, run on
 * another thread and take at most 60 seconds. Set {@code -Dmuster.sim.minimise=0} to disable them for tests with side
 * effects outside the cluster.
 *
 * <p>The class path must contain a CDI container for Java SE and a MicroProfile Config implementation, such as Weld SE
 * and SmallRye Config. Helidon MP provides both; its HTTP server is not started.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SimExtension.class)
public @interface MusterTest {
    /**
     * The number of nodes. They are named {@code n1}, {@code n2} and so on.
     *
     * @return 1 to 9
     */
    int nodes() default 3;

    /**
     * The seed of all randomness in the simulation.
     *
     * @return any number
     */
    long seed() default 1;

    /**
     * The bean classes of the application: replicated beans and any others that they or the test need.
     *
     * @return the classes; if empty, the container discovers beans as in production and adds those declared in the test
     *     or requested with {@link OnNode}
     */
    Class<?>[] beans() default {};

    /**
     * Additional configuration for all nodes, for example {@code "muster.write.timeout=5s"}.
     *
     * @return lines of {@code name=value}
     */
    String[] config() default {};
}
