/** The threads of a node, and which loop runs on which. */
package io.tenon.runtime.member.loop;
