package io.meshpay.protocol.message;

/** A wire protocol message as an object. {@link MessageCodec} encodes and decodes it. */
public sealed interface Message
    permits Message.Request, Message.Response, PeerDiscovery, Heartbeat, Gossip, CarriedList {
  /** Returns the SBE template id in the message's header. */
  int templateId();

  /** A message that is answered by one {@link Response} with the same request id. */
  sealed interface Request extends Message
      permits TransferRequest,
          ConfirmationRequest,
          WithdrawalRequest,
          SyncRequest,
          AccountInfoRequest,
          HistoryRequest,
          ExecutionsRequest,
          Deposit,
          Settlement,
          SettlementRequest,
          VoidRequest,
          PayoutRequest,
          ArrivalRequest,
          ChainRequest,
          SurveyRequest,
          DiscoveryRequest,
          LinkRequest,
          ChangeRequest,
          RecertifyRequest,
          ThawRequest,
          ThawReceiptRequest,
          ConflictRequest,
          ShardMapRequest {
    /**
     * Returns the id that matches responses to requests on a link. The sender may choose any value.
     */
    long requestId();
  }

  /** The response to a {@link Request}. */
  sealed interface Response extends Message
      permits TransferResponse,
          ConfirmationResponse,
          WithdrawalResponse,
          SyncResponse,
          AccountInfoResponse,
          HistoryResponse,
          ExecutionsResponse,
          SettlementResponse,
          ArrivalResponse,
          ChainResponse,
          SurveyResponse,
          LinkResponse,
          ChangeResponse,
          ConflictResponse,
          ShardMapResponse,
          ErrorMessage {
    /** Returns the id of the request. */
    long requestId();
  }
}
