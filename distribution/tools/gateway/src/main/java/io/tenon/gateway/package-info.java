/** {@code tenon gateway start}: a process without a framework that forwards TCP connections to the members of a cluster. */
package io.tenon.gateway;
