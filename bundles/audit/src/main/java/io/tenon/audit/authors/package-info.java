/** Finds the authors of revisions in the audit logs of all members. */
package io.tenon.audit.authors;
