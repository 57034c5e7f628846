package io.tenon.embedded;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Gives the tests of a JUnit 5 or 6 class an etcd cluster: as a parameter of the type {@link Tenon} of any method or of the constructor, and as the system
 * property {@code tenon.endpoints}, for frameworks that are configured by properties.
 *
 * <p>All classes with equal settings share one cluster, which is {@linkplain Tenon#reset() reset} before each test, ahead of its {@code @BeforeEach} methods.
 * Its clock is paused. With parallel execution these classes run one after the other. A framework that caches its context, as Spring does, needs a context of
 * its own for each different setting. JUnit 5.9 is the oldest that works. {@link TenonExtension} takes settings that are computed.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(ClusterCallbacks.OfAnnotation.class)
@ResourceLock(TenonExtension.RESOURCE)
public @interface TenonTest {

    /**
     * The size of the cluster.
     *
     * @return from 1 to 7
     */
    int members() default 1;

    /**
     * Whether the cluster is reset around each test. That also removes what constructors, {@code @BeforeAll} methods and the start of an application have
     * written.
     *
     * @return false if data stay for all tests of all classes with these settings
     */
    boolean reset() default true;

    /**
     * Whether the clock also runs by itself, for tests that wait until a lease expires.
     *
     * @return false if only {@link TenonClock#advance} moves it
     */
    boolean realTime() default false;

    /**
     * See {@link TenonBuilder#controlledElections()}.
     *
     * @return true if elections need the test to go on
     */
    boolean controlledElections() default false;

    /**
     * See {@link TenonBuilder#tls()}.
     *
     * @return true for TLS
     */
    boolean tls() default false;

    /**
     * See {@link TenonBuilder#user}.
     *
     * @return each as {@code name:password}
     */
    String[] users() default {};

    /**
     * See {@link TenonBuilder#flags}.
     *
     * @return words of etcd's command line
     */
    String[] flags() default {};

    /**
     * See {@link TenonBuilder#bundles}.
     *
     * @return paths of jars, such as {@code target/notes.jar}; relative ones begin at the working directory
     */
    String[] bundles() default {};

    /**
     * See {@link TenonBuilder#inThisJvm()}.
     *
     * @return true to run the members in the JVM of the tests
     */
    boolean inThisJvm() default false;
}
