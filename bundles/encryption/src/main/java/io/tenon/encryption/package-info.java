/** The cipher for a member's files (ADR 102). */
package io.tenon.encryption;
