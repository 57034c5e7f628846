package com.example.greeting;

import io.tenon.api.Reply;

/** The contract of the two bundles. Each has its own copy, and neither exports it. A greeting has the word of the flag {@code greeter-word}. */
public interface Greeter {

    /** Blocks for some milliseconds. */
    String greet(String name) throws InterruptedException;

    /** Answers after some milliseconds. */
    void greetLater(String name, Reply<String> reply);
}
