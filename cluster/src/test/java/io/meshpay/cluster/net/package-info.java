@NullMarked
package io.meshpay.cluster.net;

import org.jspecify.annotations.NullMarked;
