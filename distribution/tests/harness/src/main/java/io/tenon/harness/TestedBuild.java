package io.tenon.harness;

/** The build of Tenon that is being tested. */
public final class TestedBuild {
    /** The version of the server and of each of its bundles, which Maven passes to all tests. */
    public static final String VERSION = System.getProperty("tenon.version");

    private TestedBuild() {
    }
}
