/** Handing leadership to another member. */
package io.tenon.runtime.member.leader;
