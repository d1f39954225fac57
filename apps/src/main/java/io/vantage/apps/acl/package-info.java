/** Implements a firewall, in which an ordered list of rules decides which IP traffic may pass. */
package io.vantage.apps.acl;
