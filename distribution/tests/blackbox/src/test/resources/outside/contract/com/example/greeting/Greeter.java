package com.example.greeting;

import io.tenon.api.Reply;

/** The contract of the two bundles. Each has its own copy, and neither exports it. */
public interface Greeter {

    /** Blocks for some milliseconds. */
    String greet(String name) throws InterruptedException;

    /** Answers after some milliseconds. */
    void greetLater(String name, Reply<String> reply);
}
