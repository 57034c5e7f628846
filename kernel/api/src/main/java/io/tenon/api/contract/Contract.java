package io.tenon.api.contract;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Changes what a slot of {@link Contracts} does without a provider. The annotation is optional, and is read from the caller's copy of the interface. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Contract {

    /** The text of the refusal without a provider: which bundle is missing, and how to get it. If empty, the refusal names the interface. */
    String absent() default "";

    /** What happens to calls while the provider is replaced. */
    DuringUpdate duringUpdate() default DuringUpdate.WAIT;

    /** What happens to calls while the provider is replaced. */
    enum DuringUpdate {
        /** New calls wait for the next provider, and the stopping provider waits for its running calls. */
        WAIT,
        /**
         * As {@link #WAIT}, but the stopping provider does not wait for blocking calls. If one of them fails, it is repeated with the next provider, at most
         * twice. For contracts whose methods are idempotent and may take long.
         */
        REPEAT,
        /** New calls are refused at once, and the stopping provider does not wait for blocking calls. */
        REFUSE
    }

    /** Marks a method that returns an empty {@code Optional} or false without a provider, instead of being refused. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface EmptyIfAbsent {
    }
}
