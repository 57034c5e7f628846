/** Encryption at rest: the store around any engine, the keys of the member, and their change (ADR 102). */
package io.tenon.runtime.member.encryption;
