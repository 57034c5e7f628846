package io.tenon.chaos.comparison;

/**
 * A part of a request, with placeholders for values that only a running cluster knows. All random choices are made before, so that the same seed
 * makes the same requests.
 */
@FunctionalInterface
public interface RequestTemplate<T> {

    /** The part as it is sent now. */
    T in(ClusterValues clusterValues);
}
