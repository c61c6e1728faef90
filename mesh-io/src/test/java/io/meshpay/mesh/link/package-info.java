@NullMarked
package io.meshpay.mesh.link;

import org.jspecify.annotations.NullMarked;
