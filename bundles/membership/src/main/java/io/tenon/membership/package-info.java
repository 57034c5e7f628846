/** The components of managed membership (ADR 52): they give threads, the list of peers and the services of the kernel to the rules. */
package io.tenon.membership;
