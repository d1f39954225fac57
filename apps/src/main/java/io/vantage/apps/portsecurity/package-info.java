/** The app "port-security", which lets each port send only from its own addresses (ADR 63). */
package io.vantage.apps.portsecurity;
