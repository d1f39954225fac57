/** Puts known defects back into the code, to check that the tests find them. */
package io.vantage.devtools.mutations;
