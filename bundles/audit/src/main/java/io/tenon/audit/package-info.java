/** The audit log. */
package io.tenon.audit;
