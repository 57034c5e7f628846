/** The Job of the Helm chart: it makes Secrets, records that the cluster was founded, and rotates authorities (ADR 70). */
package io.tenon.setup;
