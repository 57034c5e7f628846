/** The slowest calls of clients, for the command {@code slow}. */
package io.tenon.top.slow;
