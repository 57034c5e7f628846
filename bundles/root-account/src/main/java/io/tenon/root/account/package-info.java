/** Creates the user root and enables authentication before a member serves its first client. */
package io.tenon.root.account;
