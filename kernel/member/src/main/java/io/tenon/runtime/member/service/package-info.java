/** Services of the running member for bundles: proposals, and etcd's Maintenance service. */
package io.tenon.runtime.member.service;
