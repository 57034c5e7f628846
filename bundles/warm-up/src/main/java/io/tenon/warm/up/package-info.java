/** Sends reads through the path of client requests, so that the JVM compiles it before the client ports open. */
package io.tenon.warm.up;
