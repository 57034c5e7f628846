package io.tenon.api.v2;

/** The result of an applied request of the v2 API: the proposal's answer for a body {@code v2}. */
public sealed interface V2Result permits V2Event, V2Error, V2LargeAnswer {

    /** The tree's index after the request. */
    long index();
}
