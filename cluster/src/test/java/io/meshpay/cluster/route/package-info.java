@NullMarked
package io.meshpay.cluster.route;

import org.jspecify.annotations.NullMarked;
