package io.tenon.launcher;

import io.tenon.cli.ServerMain;

/** The main class of a server. It keeps this name, because {@code tenon shell} of every release finds a running node by it. */
public final class Main {

    private Main() {
    }

    public static void main(String[] arguments) {
        ServerMain.main(arguments);
    }
}
