/** Reads the whole store of a running node: continuously to find damage, and on demand to compare it with the state in memory. */
package io.tenon.runtime.member.verify;
