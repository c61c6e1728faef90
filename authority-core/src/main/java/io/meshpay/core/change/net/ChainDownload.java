package io.meshpay.core.change.net;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.message.LinkDownload;
import io.meshpay.protocol.message.LinkResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extends a chain of committees with the links that untrusted peers serve. */
public final class ChainDownload {
  private static final Logger LOG = LoggerFactory.getLogger(ChainDownload.class);

  private final Requests requests;
  private final SignatureVerifier verifier;
  private final Consumer<CommitteeChain> onLonger;
  private final Map<AuthorityMember, LinkDownload> downloads = new HashMap<>();
  private CommitteeChain chain;

  /**
   * @param onLonger called whenever the chain has grown
   */
  public ChainDownload(
      Requests requests,
      SignatureVerifier verifier,
      CommitteeChain chain,
      Consumer<CommitteeChain> onLonger) {
    this.requests = requests;
    this.verifier = verifier;
    this.chain = chain;
    this.onLonger = onLonger;
  }

  public CommitteeChain chain() {
    return chain;
  }

  /** Asks each peer once for the next link. A download that a loss has interrupted continues. */
  public void poll(Collection<AuthorityMember> peers) {
    for (AuthorityMember peer : peers) {
      request(
          peer, downloads.computeIfAbsent(peer, _ -> new LinkDownload(chain.current().epoch())));
    }
  }

  /** Takes over a verified chain if it is longer. */
  public void adopt(CommitteeChain other) throws InvalidLinkException {
    CommitteeChain merged = chain.merge(other);
    if (merged.current().epoch() > chain.current().epoch()) {
      grow(merged);
    }
  }

  private void grow(CommitteeChain longer) {
    chain = longer;
    downloads.clear();
    onLonger.accept(longer);
  }

  private void request(AuthorityMember peer, LinkDownload download) {
    requests.once(
        peer,
        download::nextRequest,
        response -> {
          if (response instanceof LinkResponse chunk && download.equals(downloads.get(peer))) {
            onChunk(peer, download, chunk);
          }
        });
  }

  private void onChunk(AuthorityMember peer, LinkDownload download, LinkResponse chunk) {
    LinkDownload.Result result = download.accept(chunk);
    if (result == LinkDownload.Result.MORE) {
      request(peer, download);
    } else if (result == LinkDownload.Result.COMPLETE) {
      downloads.remove(peer);
      Committee next = download.successor(chain.current(), verifier);
      if (next == null) {
        LOG.debug("Ignoring an invalid link from {}", peer.name());
        return;
      }
      grow(next.chain());
      if (chunk.epoch() > chain.current().epoch()) {
        poll(List.of(peer));
      }
    }
  }
}
