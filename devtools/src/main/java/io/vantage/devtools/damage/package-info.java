/** Damages stored files, and checks on a real disk what Vantage and etcd make of that. */
package io.vantage.devtools.damage;
