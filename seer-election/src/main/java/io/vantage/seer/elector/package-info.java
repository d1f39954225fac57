/**
 * The only part of SEER that acts: measures this replica, collects, decides, and transfers
 * leadership.
 */
package io.vantage.seer.elector;
