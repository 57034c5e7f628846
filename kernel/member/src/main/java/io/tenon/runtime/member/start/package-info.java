/** Work that is done once, after a member has started. */
package io.tenon.runtime.member.start;
