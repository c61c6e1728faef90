/** The commit port between the pipeline and its journal, for a single machine and for a replica. */
@NullMarked
package io.meshpay.pipeline.commit;

import org.jspecify.annotations.NullMarked;
