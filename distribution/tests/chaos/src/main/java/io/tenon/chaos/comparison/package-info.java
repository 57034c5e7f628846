/** Random requests of every service to the members of one cluster, and a comparison of their data. */
package io.tenon.chaos.comparison;
