openapi: 3.1.0
info:
  title: MeshPay gateway
  version: "1"
  description: >
    Post a credit for money received outside the mesh, such as at a bank, and the gateway pays it out on the mesh. The id of a credit is an
    idempotency key that you choose, so you can safely retry a request that got no response. Money that leaves the mesh is listed as
    withdrawals, which you pay to their recipients.
servers:
  - url: http://127.0.0.1:7500
  - {url: "https://10.0.0.1:7501", description: "The listener of [tls] in gateway.toml. Pin its self-signed certificate"}
security:
  - token: []
paths:
  /credits:
    post:
      summary: Credit an account
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewCredit"}
      responses:
        "201": {description: The credit was booked, content: {application/json: {schema: {$ref: "#/components/schemas/Credit"}}}}
        "200": {description: The credit was already booked, content: {application/json: {schema: {$ref: "#/components/schemas/Credit"}}}}
        "400": {$ref: "#/components/responses/Error"}
        "409": {description: The idempotency key was reused with a different request; nothing has changed}
        "413": {description: The body is longer than 16 KiB}
        "503": {description: "The ledger is unreachable, busy, or must be restored; nothing has changed. Retry later"}
    get:
      summary: List credits in booking order
      description: >
        To follow new credits by long polling, set "after" to the last number you have seen, and set "wait". A credit is listed as soon as it
        is booked; use /credits/{id} to see whether it has been paid out.
      parameters:
        - {name: after, in: query, description: Return only entries with a higher number, schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: Maximum number of entries, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: wait, in: query, description: "Seconds to wait if there are no entries yet (long poll)", schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
      responses:
        "200":
          description: The matching entries; the list may be empty
          content:
            application/json:
              schema: {type: object, properties: {credits: {type: array, items: {$ref: "#/components/schemas/Credit"}}}}
        "400": {$ref: "#/components/responses/Error"}
  /credits/{id}:
    get:
      summary: Get a credit
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: The current state, content: {application/json: {schema: {$ref: "#/components/schemas/Credit"}}}}
        "404": {description: No credit has this id}
  /withdrawals:
    get:
      summary: List withdrawals in ledger order
      description: >
        If the status is payable, pay the recipient in "to" outside the mesh. Long polling works as for credits. The list stops before the
        first withdrawal that is still pending, unless you filter by address.
      parameters:
        - {name: address, in: query, description: "Return only this payer's withdrawals, including pending ones", schema: {type: string}}
        - {name: after, in: query, description: Return only entries with a higher number, schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: Maximum number of entries, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: wait, in: query, description: "Seconds to wait if there are no entries yet (long poll)", schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
      responses:
        "200":
          description: The matching entries; the list may be empty
          content:
            application/json:
              schema: {type: object, properties: {withdrawals: {type: array, items: {$ref: "#/components/schemas/Withdrawal"}}}}
        "400": {$ref: "#/components/responses/Error"}
  /withdrawals/{number}:
    get:
      summary: Get a withdrawal
      parameters:
        - {name: number, in: path, required: true, schema: {type: integer}}
      responses:
        "200": {description: The current state, content: {application/json: {schema: {$ref: "#/components/schemas/Withdrawal"}}}}
        "404": {description: No withdrawal has this number}
  /withdrawals/{number}/paid:
    post:
      summary: Record that the recipient has been paid
      parameters:
        - {name: number, in: path, required: true, schema: {type: integer}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: {reference: {type: string, maxLength: 250, description: "The reference of the payout, such as the bank's"}}
      responses:
        "200": {description: "The payout is recorded, by this request or an earlier one", content: {application/json: {schema: {$ref: "#/components/schemas/Withdrawal"}}}}
        "404": {description: No withdrawal has this number}
        "409": {description: "The withdrawal is voided, pending or contradicted, was recorded as paid with another reference, or its transfer was returned and the reference names no new payment; nothing has changed"}
  /withdrawals/{number}/claim:
    post:
      summary: Record a payout before you make it, so that only one caller pays
      description: >
        Succeeds only if the withdrawal is payable and in no bank order. The reference is the idempotency key: use one that no other caller
        uses. Pay the recipient only after a 201 or 200.
      parameters:
        - {name: number, in: path, required: true, schema: {type: integer}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reference]
              additionalProperties: false
              properties: {reference: {type: string, minLength: 1, maxLength: 250}}
      responses:
        "201": {description: This request recorded the payout, content: {application/json: {schema: {$ref: "#/components/schemas/Withdrawal"}}}}
        "200": {description: An earlier request with this reference recorded the payout, content: {application/json: {schema: {$ref: "#/components/schemas/Withdrawal"}}}}
        "400": {$ref: "#/components/responses/Error"}
        "404": {description: No withdrawal has this number}
        "409": {description: "The withdrawal is not payable, is in a bank order, waits for the confirmation of a stall's payee, or was paid with another reference; nothing has changed"}
        "503": {description: "The ledger is unavailable or must be restored; do not pay, and repeat the request later"}
  /status:
    get:
      summary: Get the gateway's status
      description: gateway.md describes all fields. Beyond loopback, this path and /metrics need the status token of status.md
      security: []
      responses:
        "200":
          description: "The status is paying_out, or waiting with a reason"
          content:
            application/json:
              schema:
                type: object
                properties: {address: {type: string}, status: {enum: [paying_out, waiting]}, reason: {type: string}}
  /metrics:
    get:
      summary: Get Prometheus metrics
      security: []
      responses:
        "200": {description: The metrics in the format that the Accept header requests}
  /ready:
    get:
      summary: Readiness check
      security: []
      responses:
        "200": {description: "The ledger and a quorum of authorities are reachable"}
        "503": {description: "The ledger or a quorum is unreachable, or the ledger must be restored; see state and reason"}
  /health:
    get:
      summary: Liveness check
      security: []
      responses:
        "200": {description: The process is alive}
  /till/{operation}:
    post: &siteOperation
      summary: Call an operation of a site whose stall accounts this gateway holds
      description: >
        These operations serve the pages of the same MeshPay version, through a web node. Amounts are decimal strings in the token's smallest
        unit. The operations are listed in site-api.md.
      parameters:
        - {name: operation, in: path, required: true, schema: {type: string}}
        - {name: X-Caller, in: header, description: "URL-encoded: the login code of a till or cashier, or the name of a person for the action log", schema: {type: string}}
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The result, content: {application/json: {schema: {type: object}}}}
        "400": {$ref: "#/components/responses/SiteError"}
        "401": {$ref: "#/components/responses/SiteError"}
        "404": {description: "The operation is unknown, or the gateway has no [site]"}
        "409": {$ref: "#/components/responses/SiteError"}
        "413": {description: The body is longer than 16 KiB}
        "503": {description: "The outcome is unknown, or too many requests are waiting. Repeat the same request"}
  /cashier/{operation}:
    post: *siteOperation
  /desk/{operation}:
    post: *siteOperation
  /console/{operation}:
    post: *siteOperation
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: >
        The API token from the first line of the gateway's --token-file, which has all rights, or from a file under [scopes]. The scope "till"
        allows /till/*. "desk" also allows /credits, /withdrawals, /cashier/*, /desk/* and /console/balance, and "console" allows everything. An unknown token gets
        401 and a request outside the scope gets 403, both with an "error" field.
  responses:
    Error:
      description: The request is invalid and the error field says why; nothing has changed
      content: {application/json: {schema: {type: object, properties: {error: {type: string}}}}}
    SiteError:
      description: The request is invalid (400), the till's login is unknown or revoked (401), or the operation is refused (409). It moved no money
      content: {application/json: {schema: {type: object, properties: {code: {type: string}, message: {type: string}}}}}
  schemas:
    NewCredit:
      type: object
      required: [id, address, amount]
      additionalProperties: false
      properties:
        id: {type: string, maxLength: 250, description: "The idempotency key, such as a bank reference. It never expires"}
        address: {type: string, description: The account to credit}
        amount: {type: string, example: "12.50"}
        token: {type: string, example: USD, description: The currency; required if the committee was created with several}
        name: {type: string, maxLength: 250, description: A human-readable name}
        channel: {enum: [bank, terminal, voucher, other], default: other, description: "How the money came in, for the reports"}
    Withdrawal:
      type: object
      properties:
        number: {type: string, description: The position in the ledger}
        address: {type: string, description: The payer's address}
        sequenceNumber: {type: string, description: "The sequence number of the payer's order. With the address, it identifies the withdrawal even after a restore"}
        to: {type: string, description: "The recipient as entered by the payer, often an IBAN. For a stall of a site, its current payee until it is paid or in a bank order"}
        amount: {type: string}
        token: {type: string}
        status: {enum: [pending, payable, held, contradicted, paid, voided], description: Pay a withdrawal only if it is payable}
        endedAt: {type: string, format: date-time}
        paidAt: {type: string, format: date-time}
        reference: {type: string}
        order: {type: string, description: "The bank order (from \"gateway withdrawals --pain001\") that contains this withdrawal. If set, do not pay it in any other way"}
        certificate: {type: string, description: Proof that the payer signed the withdrawal and a quorum voted for it}
    Credit:
      type: object
      properties:
        number: {type: string, description: The position in the ledger}
        id: {type: string}
        address: {type: string}
        amount: {type: string}
        token: {type: string}
        name: {type: string}
        earlierCredit: {type: string, description: "Only in the reply to a POST: the number of an earlier credit of \"gateway credit\" with the same id, account and amount. If it equals number, the request counted as its repeat; see \"gateway credit-ids\""}
        bookedAt: {type: string, format: date-time}
        status: {enum: [booked, paid_out]}
        paidOutAt: {type: string, format: date-time}
        receipt: {type: string, description: Proof of the payment that the payee's wallet can import; empty if its certificate is lost}
