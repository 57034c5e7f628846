package io.tenon.testkit;

/** The number of cases in tests that try many: more with {@code mvn -Plong}. */
public final class TestEffort {
    public static final boolean LONG = Boolean.getBoolean("tenon.test.long");

    private TestEffort() {
    }

    public static int of(int normal, int many) {
        return LONG ? many : normal;
    }
}
