<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The MeshPay wire protocol. docs/spec/ specifies every field and rule; this schema defines the byte layout.
  All integers are little-endian. Blocks are packed: a field starts where the one before it ends.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.meshpay.protocol.sbe"
                   id="19792"
                   version="1"
                   semanticVersion="1.0"
                   description="MeshPay: payments certified by a committee of authorities"
                   byteOrder="littleEndian">

  <types>
    <composite name="messageHeader" description="Precedes every message; 8 bytes.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="Precedes a repeating group; 4 bytes.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding" description="Bytes with a 2-byte length prefix.">
      <type name="length" primitiveType="uint16" maxValue="65534"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>

    <type name="Hash" primitiveType="uint8" length="32" description="SHA-256"/>
    <type name="PublicKey" primitiveType="uint8" length="32" description="Ed25519, RFC 8032 section 5.1.2"/>
    <type name="Signature" primitiveType="uint8" length="64" description="Ed25519, RFC 8032 section 5.1.6"/>
    <type name="Uuid" primitiveType="uint8" length="16" description="RFC 9562, most significant byte first"/>
    <type name="ExternalAddress" primitiveType="uint8" length="128" description="UTF-8, zero-padded"/>
    <type name="SealedDetails" primitiveType="uint8" length="177" description="An X25519 key and 145 encrypted bytes"/>
    <type name="ListedTransfers" primitiveType="uint8" length="688" description="1 to 4 TransferOrders, zero-padded"/>

    <composite name="TransferOrder" description="172 bytes; the sender signs the first 108.">
      <ref name="orderId" type="Uuid"/>
      <ref name="sender" type="PublicKey"/>
      <ref name="recipient" type="PublicKey"/>
      <type name="token" primitiveType="uint32"/>
      <type name="amount" primitiveType="int64"/>
      <type name="sequenceNumber" primitiveType="int64"/>
      <type name="timestampMicros" primitiveType="int64"/>
      <ref name="signature" type="Signature"/>
    </composite>

    <composite name="WithdrawalOrder" description="277 bytes; the sender signs the first 213.">
      <ref name="orderId" type="Uuid"/>
      <ref name="sender" type="PublicKey"/>
      <type name="token" primitiveType="uint32"/>
      <type name="amount" primitiveType="int64"/>
      <type name="sequenceNumber" primitiveType="int64"/>
      <type name="timestampMicros" primitiveType="int64"/>
      <type name="expiryMicros" primitiveType="int64"/>
      <type name="externalRecipientBytes" primitiveType="uint8"/>
      <ref name="externalRecipient" type="ExternalAddress"/>
      <ref name="signature" type="Signature"/>
    </composite>

    <composite name="DepositOrder" description="204 bytes; the issuer signs the first 140.">
      <ref name="orderId" type="Uuid"/>
      <ref name="issuer" type="PublicKey"/>
      <ref name="recipient" type="PublicKey"/>
      <type name="token" primitiveType="uint32"/>
      <type name="amount" primitiveType="int64"/>
      <type name="sequenceNumber" primitiveType="int64"/>
      <type name="timestampMicros" primitiveType="int64"/>
      <ref name="externalReference" type="Hash"/>
      <ref name="signature" type="Signature"/>
    </composite>

    <composite name="ThawOrder" description="793 bytes; the payer signs the SHA-256 of the first 729.">
      <ref name="payer" type="PublicKey"/>
      <type name="sequenceNumber" primitiveType="int64"/>
      <type name="orderCount" primitiveType="uint8"/>
      <ref name="orders" type="ListedTransfers"/>
      <ref name="signature" type="Signature"/>
    </composite>

    <composite name="SignedLeaf" description="70 bytes; the audit path follows as variable data.">
      <type name="authority" primitiveType="uint16"/>
      <type name="leafIndex" primitiveType="uint16"/>
      <type name="leafCount" primitiveType="uint16"/>
      <ref name="rootSignature" type="Signature"/>
    </composite>

    <composite name="QuorumProof" description="24 bytes; summary of the voting power in a certificate.">
      <type name="epoch" primitiveType="int64"/>
      <type name="votingPower" primitiveType="int64"/>
      <type name="quorum" primitiveType="int64"/>
    </composite>

    <composite name="Int128" description="16 bytes, two's complement.">
      <type name="low" primitiveType="int64"/>
      <type name="high" primitiveType="int64"/>
    </composite>

    <enum name="OrderKind" encodingType="uint8">
      <validValue name="NONE">0</validValue>
      <validValue name="TRANSFER">1</validValue>
      <validValue name="WITHDRAWAL">2</validValue>
      <validValue name="DEPOSIT">3</validValue>
      <validValue name="THAW">4</validValue>
    </enum>
    <enum name="Outcome" encodingType="uint8">
      <validValue name="SETTLED">1</validValue>
      <validValue name="VOIDED">2</validValue>
    </enum>
    <enum name="GossipKind" encodingType="uint8">
      <validValue name="CERTIFICATE">1</validValue>
      <validValue name="EQUIVOCATION_PROOF">2</validValue>
    </enum>
    <enum name="HistoryRoles" encodingType="uint8">
      <validValue name="SENT">1</validValue>
      <validValue name="RECEIVED">2</validValue>
      <validValue name="BOTH">3</validValue>
      <validValue name="THAWED">4</validValue>
    </enum>
  </types>

  <!-- Payments. -->

  <sbe:message name="TransferRequest" id="1" description="TRANSFER_REQUEST: requests a vote on a transfer.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="order" id="3" type="TransferOrder"/>
  </sbe:message>

  <sbe:message name="TransferResponse" id="2" description="TRANSFER_RESPONSE: a vote on a transfer or a deposit.">
    <field name="requestId" id="1" type="int64"/>
    <field name="orderDigest" id="2" type="Hash"/>
    <field name="vote" id="3" type="SignedLeaf"/>
    <data name="path" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ConfirmationRequest" id="3" description="CONFIRMATION_REQUEST: submits a certificate for execution.">
    <field name="requestId" id="1" type="int64"/>
    <data name="certificate" id="2" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ConfirmationResponse" id="4" description="CONFIRMATION_RESPONSE: acknowledges an execution.">
    <field name="requestId" id="1" type="int64"/>
    <field name="orderDigest" id="2" type="Hash"/>
    <field name="acknowledgement" id="3" type="SignedLeaf"/>
    <data name="path" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="BatchTransferRequest" id="49" description="BATCH_TRANSFER_REQUEST: requests votes on a list of transfers.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <group name="orders" id="3" dimensionType="groupSizeEncoding">
      <field name="order" id="1" type="TransferOrder"/>
    </group>
  </sbe:message>

  <sbe:message name="BatchConfirmationRequest" id="50" description="BATCH_CONFIRMATION_REQUEST: submits a quorum's signatures on one root.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="leafCount" id="3" type="uint16"/>
    <field name="root" id="4" type="Hash"/>
    <group name="signatures" id="5" dimensionType="groupSizeEncoding">
      <field name="authority" id="1" type="uint16"/>
      <field name="rootSignature" id="2" type="Signature"/>
    </group>
    <group name="orders" id="6" dimensionType="groupSizeEncoding">
      <field name="order" id="1" type="TransferOrder"/>
    </group>
  </sbe:message>

  <sbe:message name="BatchResponse" id="51" description="BATCH_RESPONSE: one signature for the accepted orders of a batch, and the refusals.">
    <field name="requestId" id="1" type="int64"/>
    <field name="ordersMax" id="2" type="uint16"/>
    <field name="rootSignature" id="3" type="Signature"/>
    <group name="refusals" id="4" dimensionType="groupSizeEncoding">
      <field name="index" id="1" type="uint16"/>
      <field name="code" id="2" type="uint16"/>
      <field name="detail" id="3" type="int64"/>
    </group>
  </sbe:message>

  <sbe:message name="WithdrawalRequest" id="5" description="WITHDRAWAL_REQUEST: requests a vote on a withdrawal.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="order" id="3" type="WithdrawalOrder"/>
  </sbe:message>

  <sbe:message name="WithdrawalResponse" id="6" description="WITHDRAWAL_RESPONSE: a vote on a withdrawal.">
    <field name="requestId" id="1" type="int64"/>
    <field name="orderDigest" id="2" type="Hash"/>
    <field name="vote" id="3" type="SignedLeaf"/>
    <data name="path" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ChainRequest" id="33" description="CHAIN_REQUEST: a transfer that authorities forward to each other.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="order" id="3" type="TransferOrder"/>
    <group name="votes" id="4" dimensionType="groupSizeEncoding">
      <field name="vote" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="ChainResponse" id="34" description="CHAIN_RESPONSE: the missing votes, and acknowledgements of the execution.">
    <field name="requestId" id="1" type="int64"/>
    <group name="votes" id="2" dimensionType="groupSizeEncoding">
      <field name="vote" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
    <group name="acknowledgements" id="3" dimensionType="groupSizeEncoding">
      <field name="acknowledgement" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <!-- Queries. -->

  <sbe:message name="SyncRequest" id="7" description="SYNC_REQUEST: requests an account's certificates in sequence order.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="firstSequenceNumber" id="3" type="int64"/>
    <field name="certificatesMax" id="4" type="uint16"/>
  </sbe:message>

  <sbe:message name="SyncResponse" id="8" description="SYNC_RESPONSE: one page of an account's certificates.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="nextSequenceNumber" id="3" type="int64"/>
    <group name="certificates" id="4" dimensionType="groupSizeEncoding">
      <data name="certificate" id="1" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="AccountInfoRequest" id="9" description="ACCOUNT_INFO_REQUEST: requests the state of an account.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
  </sbe:message>

  <sbe:message name="AccountInfoResponse" id="10" description="ACCOUNT_INFO_RESPONSE: a signed AccountInfo.">
    <field name="requestId" id="1" type="int64"/>
    <field name="seal" id="2" type="SignedLeaf"/>
    <data name="path" id="3" type="varDataEncoding"/>
    <data name="info" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="HistoryRequest" id="17" description="HISTORY_REQUEST: requests an account's payments, newest first.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="roles" id="3" type="HistoryRoles"/>
    <field name="beforePosition" id="4" type="int64"/>
    <field name="certificatesMax" id="5" type="uint16"/>
  </sbe:message>

  <sbe:message name="HistoryResponse" id="18" description="HISTORY_RESPONSE: one page of an account's payments.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="nextBeforePosition" id="3" type="int64"/>
    <group name="certificates" id="4" dimensionType="groupSizeEncoding">
      <field name="position" id="1" type="int64"/>
      <data name="certificate" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="ExecutionsRequest" id="24" description="EXECUTIONS_REQUEST: requests the executed orders from a journal position on.">
    <field name="requestId" id="1" type="int64"/>
    <field name="firstPosition" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="ExecutionsResponse" id="25" description="EXECUTIONS_RESPONSE: one page of executed orders.">
    <field name="requestId" id="1" type="int64"/>
    <field name="nextPosition" id="2" type="int64"/>
    <group name="executions" id="3" dimensionType="groupSizeEncoding">
      <field name="account" id="1" type="PublicKey"/>
      <field name="sequenceNumber" id="2" type="int64"/>
    </group>
  </sbe:message>

  <!-- Between authorities. -->

  <sbe:message name="PeerDiscovery" id="11" description="PEER_DISCOVERY: an authority's signed announcement of its address.">
    <field name="epoch" id="1" type="int64"/>
    <field name="authority" id="2" type="uint16"/>
    <field name="timestampMicros" id="3" type="int64"/>
    <field name="signature" id="4" type="Signature"/>
    <data name="endpoint" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="DiscoveryRequest" id="31" description="DISCOVERY_REQUEST: asks all nodes on the mesh to announce their addresses.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
  </sbe:message>

  <sbe:message name="SurveyRequest" id="35" description="SURVEY_REQUEST: asks mesh nodes for their services and radio neighbours.">
    <field name="requestId" id="1" type="int64"/>
    <field name="services" id="2" type="uint16"/>
  </sbe:message>

  <sbe:message name="SurveyResponse" id="36" description="SURVEY_RESPONSE: a node's services and radio neighbours; not signed.">
    <field name="requestId" id="1" type="int64"/>
    <field name="services" id="2" type="uint16"/>
    <field name="carriedPayments" id="3" type="uint16"/>
    <field name="mac" id="4" type="int64"/>
    <group name="neighbours" id="5" dimensionType="groupSizeEncoding">
      <field name="mac" id="1" type="int64"/>
      <field name="signalDbm" id="2" type="int8"/>
    </group>
  </sbe:message>

  <sbe:message name="Heartbeat" id="12" description="HEARTBEAT: an authority's liveness, journal position and state digest.">
    <field name="epoch" id="1" type="int64"/>
    <field name="authority" id="2" type="uint16"/>
    <field name="counter" id="3" type="int64"/>
    <field name="timestampMicros" id="4" type="int64"/>
    <field name="journalPosition" id="5" type="int64"/>
    <field name="stateDigest" id="6" type="Hash"/>
    <field name="signature" id="7" type="Signature"/>
  </sbe:message>

  <sbe:message name="Gossip" id="13" description="GOSSIP: forwarded certificates and equivocation proofs.">
    <field name="epoch" id="1" type="int64"/>
    <field name="authority" id="2" type="uint16"/>
    <group name="items" id="3" dimensionType="groupSizeEncoding">
      <field name="kind" id="1" type="GossipKind"/>
      <data name="payload" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <!-- Between store-and-forward (DTN) nodes. -->

  <sbe:message name="CarriedList" id="32" description="CARRIED_LIST: the payments that a DTN node offers and requests.">
    <field name="epoch" id="1" type="int64"/>
    <group name="offered" id="2" dimensionType="groupSizeEncoding">
      <field name="order" id="1" type="int64"/>
      <field name="votes" id="2" type="int64"/>
      <field name="recipient" id="3" type="uint32"/>
      <field name="ageMinutes" id="4" type="uint16"/>
      <field name="copies" id="5" type="uint8"/>
    </group>
    <group name="wanted" id="3" dimensionType="groupSizeEncoding">
      <field name="order" id="1" type="int64"/>
    </group>
    <group name="chances" id="4" dimensionType="groupSizeEncoding">
      <field name="destination" id="1" type="uint32"/>
      <field name="chance" id="2" type="uint8"/>
    </group>
  </sbe:message>

  <!-- From the gateway. -->

  <sbe:message name="Deposit" id="14" description="DEPOSIT: requests a vote on a deposit; answered by TRANSFER_RESPONSE.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="order" id="3" type="DepositOrder"/>
  </sbe:message>

  <sbe:message name="Settlement" id="15" description="SETTLEMENT: a gateway's receipt for a settled or voided withdrawal.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="gateway" id="3" type="uint16"/>
    <field name="outcome" id="4" type="Outcome"/>
    <field name="orderDigest" id="5" type="Hash"/>
    <field name="account" id="6" type="PublicKey"/>
    <field name="sequenceNumber" id="7" type="int64"/>
    <field name="timestampMicros" id="8" type="int64"/>
    <field name="signature" id="9" type="Signature"/>
  </sbe:message>

  <sbe:message name="SettlementRequest" id="26" description="SETTLEMENT_REQUEST: requests the outcome of a withdrawal.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="sequenceNumber" id="3" type="int64"/>
  </sbe:message>

  <sbe:message name="SettlementResponse" id="27" description="SETTLEMENT_RESPONSE: the settlement receipt of a withdrawal.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="gateway" id="3" type="uint16"/>
    <field name="outcome" id="4" type="Outcome"/>
    <field name="orderDigest" id="5" type="Hash"/>
    <field name="account" id="6" type="PublicKey"/>
    <field name="sequenceNumber" id="7" type="int64"/>
    <field name="timestampMicros" id="8" type="int64"/>
    <field name="signature" id="9" type="Signature"/>
  </sbe:message>

  <sbe:message name="VoidRequest" id="28" description="VOID_REQUEST: asks a gateway to cancel a certified withdrawal.">
    <field name="requestId" id="1" type="int64"/>
    <field name="signature" id="2" type="Signature"/>
    <data name="certificate" id="3" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="PayoutRequest" id="68" description="PAYOUT_REQUEST: asks a gateway to settle a withdrawal, with its encrypted payout details.">
    <field name="requestId" id="1" type="int64"/>
    <field name="sealedDetails" id="2" type="SealedDetails"/>
    <data name="certificate" id="3" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ArrivalRequest" id="29" description="ARRIVAL_REQUEST: long poll for a payment to an account.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="firstPosition" id="3" type="int64"/>
    <field name="waitMillis" id="4" type="uint16"/>
  </sbe:message>

  <sbe:message name="ArrivalResponse" id="30" description="ARRIVAL_RESPONSE: reports whether a payment has arrived.">
    <field name="requestId" id="1" type="int64"/>
    <field name="position" id="2" type="int64"/>
    <field name="nextPosition" id="3" type="int64"/>
  </sbe:message>

  <!-- Committee changes and thaws. -->

  <sbe:message name="LinkRequest" id="37" description="LINK_REQUEST: requests the link from an epoch to the next one.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="byteOffset" id="3" type="uint32"/>
  </sbe:message>

  <sbe:message name="LinkResponse" id="38" description="LINK_RESPONSE: one chunk of a link.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="totalBytes" id="3" type="uint32"/>
    <field name="byteOffset" id="4" type="uint32"/>
    <data name="chunk" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ChangeRequest" id="39" description="CHANGE_REQUEST: one step of a committee change.">
    <field name="requestId" id="1" type="int64"/>
    <data name="payload" id="2" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ChangeResponse" id="40" description="CHANGE_RESPONSE: a member's answer to a step of a committee change.">
    <field name="requestId" id="1" type="int64"/>
    <data name="payload" id="2" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="RecertifyRequest" id="41" description="RECERTIFY_REQUEST: requests a vote on an order that an earlier epoch certified.">
    <field name="requestId" id="1" type="int64"/>
    <data name="certificate" id="2" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ThawRequest" id="42" description="THAW_REQUEST: requests a vote on a thaw; answered by TRANSFER_RESPONSE.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="order" id="3" type="ThawOrder"/>
  </sbe:message>

  <sbe:message name="ConflictRequest" id="44" description="CONFLICT_REQUEST: requests the orders that block an account.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
  </sbe:message>

  <sbe:message name="ConflictResponse" id="45" description="CONFLICT_RESPONSE: an account's pending and carried orders; not signed.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="nextSequenceNumber" id="3" type="int64"/>
    <group name="orders" id="4" dimensionType="groupSizeEncoding">
      <field name="kind" id="1" type="OrderKind"/>
      <data name="order" id="2" type="varDataEncoding"/>
    </group>
    <data name="thaw" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ThawReceiptRequest" id="46" description="THAW_RECEIPT_REQUEST: requests a vote on a transfer that a final thaw has paid.">
    <field name="requestId" id="1" type="int64"/>
    <field name="index" id="2" type="uint8"/>
    <data name="proof" id="3" type="varDataEncoding"/>
  </sbe:message>

  <!-- Authorities that run on several machines. -->

  <sbe:message name="ShardMapRequest" id="47" description="SHARD_MAP_REQUEST: asks an authority which of its machines leads each shard.">
    <field name="requestId" id="1" type="int64"/>
  </sbe:message>

  <sbe:message name="ShardMapResponse" id="48" description="SHARD_MAP_RESPONSE: the leader of each shard; an unsigned hint.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <group name="shards" id="3" dimensionType="groupSizeEncoding">
      <field name="leader" id="1" type="uint8"/>
    </group>
  </sbe:message>

  <!-- Errors. -->

  <sbe:message name="Error" id="16" description="ERROR: rejects a request; not signed, so never trust a single one.">
    <field name="requestId" id="1" type="int64"/>
    <field name="code" id="2" type="uint16"/>
    <field name="requestTemplateId" id="3" type="uint16"/>
    <field name="detail" id="4" type="int64"/>
    <field name="pendingKind" id="5" type="OrderKind"/>
    <data name="pendingOrder" id="6" type="varDataEncoding"/>
  </sbe:message>

  <!-- Documents, which are embedded in messages, receipts and the journal. -->

  <sbe:message name="TransferCertificate" id="20" description="A transfer order and the votes of a quorum.">
    <field name="epoch" id="1" type="int64"/>
    <field name="order" id="2" type="TransferOrder"/>
    <group name="votes" id="3" dimensionType="groupSizeEncoding">
      <field name="vote" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="WithdrawalCertificate" id="21" description="A withdrawal order and the votes of a quorum.">
    <field name="order" id="1" type="WithdrawalOrder"/>
    <field name="quorumProof" id="2" type="QuorumProof"/>
    <field name="createdAtMicros" id="3" type="int64"/>
    <field name="expiresAtMicros" id="4" type="int64"/>
    <group name="votes" id="5" dimensionType="groupSizeEncoding">
      <field name="vote" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="DepositCertificate" id="22" description="A deposit order and the votes of a quorum.">
    <field name="epoch" id="1" type="int64"/>
    <field name="order" id="2" type="DepositOrder"/>
    <group name="votes" id="3" dimensionType="groupSizeEncoding">
      <field name="vote" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="ThawCertificate" id="43" description="A thaw order and the votes of a quorum.">
    <field name="epoch" id="1" type="int64"/>
    <field name="order" id="2" type="ThawOrder"/>
    <group name="votes" id="3" dimensionType="groupSizeEncoding">
      <field name="vote" id="1" type="SignedLeaf"/>
      <data name="path" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="AccountInfo" id="23" description="The state of one account at one authority.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="nextSequenceNumber" id="3" type="int64"/>
    <field name="pendingKind" id="4" type="OrderKind"/>
    <group name="balances" id="5" dimensionType="groupSizeEncoding">
      <field name="token" id="1" type="uint32"/>
      <field name="balance" id="2" type="Int128"/>
      <field name="locked" id="3" type="Int128"/>
    </group>
    <data name="pendingOrder" id="6" type="varDataEncoding"/>
  </sbe:message>
</sbe:messageSchema>
