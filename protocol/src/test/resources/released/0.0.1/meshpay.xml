<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The MeshPay wire protocol. docs/protocol.md explains every field and rule; this file fixes every byte.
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
    <composite name="messageHeader" description="Stands before every message: 8 bytes.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="Stands before a repeating group: 4 bytes.">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding" description="Bytes behind their 2-byte length.">
      <type name="length" primitiveType="uint16" maxValue="65534"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>

    <type name="Hash" primitiveType="uint8" length="32" description="SHA-256"/>
    <type name="PublicKey" primitiveType="uint8" length="32" description="Ed25519, RFC 8032 section 5.1.2"/>
    <type name="Signature" primitiveType="uint8" length="64" description="Ed25519, RFC 8032 section 5.1.6"/>
    <type name="Uuid" primitiveType="uint8" length="16" description="RFC 9562, most significant byte first"/>
    <type name="ExternalAddress" primitiveType="uint8" length="128" description="UTF-8, zero after its length"/>

    <composite name="TransferOrder" description="172 bytes; the first 108 are what the sender signs.">
      <ref name="orderId" type="Uuid"/>
      <ref name="sender" type="PublicKey"/>
      <ref name="recipient" type="PublicKey"/>
      <type name="token" primitiveType="uint32"/>
      <type name="amount" primitiveType="int64"/>
      <type name="sequenceNumber" primitiveType="int64"/>
      <type name="timestampMicros" primitiveType="int64"/>
      <ref name="signature" type="Signature"/>
    </composite>

    <composite name="WithdrawalOrder" description="277 bytes; the first 213 are what the sender signs.">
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

    <composite name="DepositOrder" description="204 bytes; the first 140 are what the issuer signs.">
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

    <composite name="SignedLeaf" description="70 bytes; the audit path follows as variable data.">
      <type name="authority" primitiveType="uint16"/>
      <type name="leafIndex" primitiveType="uint16"/>
      <type name="leafCount" primitiveType="uint16"/>
      <ref name="rootSignature" type="Signature"/>
    </composite>

    <composite name="QuorumProof" description="24 bytes; what the votes of a certificate add up to.">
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
    </enum>
  </types>

  <!-- Payments. -->

  <sbe:message name="TransferRequest" id="1" description="TRANSFER_REQUEST: client to authority, asks for a vote.">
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

  <sbe:message name="ConfirmationRequest" id="3" description="CONFIRMATION_REQUEST: a certificate to execute.">
    <field name="requestId" id="1" type="int64"/>
    <data name="certificate" id="2" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="ConfirmationResponse" id="4" description="CONFIRMATION_RESPONSE: executed, acknowledged.">
    <field name="requestId" id="1" type="int64"/>
    <field name="orderDigest" id="2" type="Hash"/>
    <field name="acknowledgement" id="3" type="SignedLeaf"/>
    <data name="path" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="WithdrawalRequest" id="5" description="WITHDRAWAL_REQUEST: client to authority, asks for a vote.">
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

  <!-- Reading state. -->

  <sbe:message name="SyncRequest" id="7" description="SYNC_REQUEST: certificates of one account, in sequence.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="firstSequenceNumber" id="3" type="int64"/>
    <field name="certificatesMax" id="4" type="uint16"/>
  </sbe:message>

  <sbe:message name="SyncResponse" id="8" description="SYNC_RESPONSE: as many as fit; ask again from the next.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="nextSequenceNumber" id="3" type="int64"/>
    <group name="certificates" id="4" dimensionType="groupSizeEncoding">
      <data name="certificate" id="1" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <sbe:message name="AccountInfoRequest" id="9" description="ACCOUNT_INFO_REQUEST">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
  </sbe:message>

  <sbe:message name="AccountInfoResponse" id="10" description="ACCOUNT_INFO_RESPONSE: a signed AccountInfo.">
    <field name="requestId" id="1" type="int64"/>
    <field name="seal" id="2" type="SignedLeaf"/>
    <data name="path" id="3" type="varDataEncoding"/>
    <data name="info" id="4" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="HistoryRequest" id="17" description="HISTORY_REQUEST: an account's payments, the newest first.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="roles" id="3" type="HistoryRoles"/>
    <field name="beforePosition" id="4" type="int64"/>
    <field name="certificatesMax" id="5" type="uint16"/>
  </sbe:message>

  <sbe:message name="HistoryResponse" id="18" description="HISTORY_RESPONSE: as many as fit; ask again before the last.">
    <field name="requestId" id="1" type="int64"/>
    <field name="account" id="2" type="PublicKey"/>
    <field name="nextBeforePosition" id="3" type="int64"/>
    <group name="certificates" id="4" dimensionType="groupSizeEncoding">
      <field name="position" id="1" type="int64"/>
      <data name="certificate" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <!-- Between authorities. -->

  <sbe:message name="PeerDiscovery" id="11" description="PEER_DISCOVERY: an authority announces where it is.">
    <field name="epoch" id="1" type="int64"/>
    <field name="authority" id="2" type="uint16"/>
    <field name="timestampMicros" id="3" type="int64"/>
    <field name="signature" id="4" type="Signature"/>
    <data name="endpoint" id="5" type="varDataEncoding"/>
  </sbe:message>

  <sbe:message name="Heartbeat" id="12" description="HEARTBEAT: an authority is alive, and how far it is.">
    <field name="epoch" id="1" type="int64"/>
    <field name="authority" id="2" type="uint16"/>
    <field name="counter" id="3" type="int64"/>
    <field name="timestampMicros" id="4" type="int64"/>
    <field name="journalPosition" id="5" type="int64"/>
    <field name="stateDigest" id="6" type="Hash"/>
    <field name="signature" id="7" type="Signature"/>
  </sbe:message>

  <sbe:message name="Gossip" id="13" description="GOSSIP: certificates and equivocation proofs to pass on.">
    <field name="epoch" id="1" type="int64"/>
    <field name="authority" id="2" type="uint16"/>
    <group name="items" id="3" dimensionType="groupSizeEncoding">
      <field name="kind" id="1" type="GossipKind"/>
      <data name="payload" id="2" type="varDataEncoding"/>
    </group>
  </sbe:message>

  <!-- From the gateway. -->

  <sbe:message name="Deposit" id="14" description="DEPOSIT: asks for a vote; answered by TRANSFER_RESPONSE.">
    <field name="requestId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64"/>
    <field name="order" id="3" type="DepositOrder"/>
  </sbe:message>

  <sbe:message name="Settlement" id="15" description="SETTLEMENT: the gateway's receipt of how a withdrawal ended.">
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

  <!-- Refusals. -->

  <sbe:message name="Error" id="16" description="ERROR: a refusal; not signed, so never believed alone.">
    <field name="requestId" id="1" type="int64"/>
    <field name="code" id="2" type="uint16"/>
    <field name="requestTemplateId" id="3" type="uint16"/>
    <field name="detail" id="4" type="int64"/>
    <field name="pendingKind" id="5" type="OrderKind"/>
    <data name="pendingOrder" id="6" type="varDataEncoding"/>
  </sbe:message>

  <!-- Documents: they travel inside messages, in receipts and in the journal. -->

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

  <sbe:message name="AccountInfo" id="23" description="What one authority knows of one account.">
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
