/** The first start of a member: in a new cluster, by joining one, or alone from the data of a lost one. */
package io.tenon.runtime.member.bootstrap;
