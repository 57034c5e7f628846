/** Rate limits for clients and quotas for prefixes. Both are decided before a request is logged, by each member for its own clients. */
package io.tenon.fairness.limit;
