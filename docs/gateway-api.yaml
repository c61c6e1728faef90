openapi: 3.1.0
info:
  title: MeshPay gateway
  version: "1"
  description: >
    Money that came in outside of the mesh, such as at a bank, is credited here, and the gateway pays it out on the mesh. Each credit has
    an id of the caller's choice: the same one again is the same money, so whoever got no answer simply asks again. Money that leaves the
    mesh is listed as withdrawals, for whoever pays it.
servers:
  - url: http://127.0.0.1:7500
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
        "201": {description: It is booked now, content: {application/json: {schema: {$ref: "#/components/schemas/Credit"}}}}
        "200": {description: It had been booked, content: {application/json: {schema: {$ref: "#/components/schemas/Credit"}}}}
        "400": {$ref: "#/components/responses/Error"}
        "409": {description: The id is in the books with other contents; nothing has changed}
        "413": {description: The body is longer than 16 KiB}
        "503": {description: "The ledger is unreachable, busy, or must be restored; nothing has changed. Ask again later"}
    get:
      summary: Credits in the order in which they were booked
      description: >
        To follow them, ask for those after the last number that is known, with wait. A credit is listed as soon as it is booked; whether it
        is paid out, /credits/{id} tells.
      parameters:
        - {name: after, in: query, description: The last number that is known, schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: How many at most, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: wait, in: query, description: "If there is none, seconds to wait for one", schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
      responses:
        "200":
          description: None, if there is none
          content:
            application/json:
              schema: {type: object, properties: {credits: {type: array, items: {$ref: "#/components/schemas/Credit"}}}}
        "400": {$ref: "#/components/responses/Error"}
  /credits/{id}:
    get:
      summary: One credit
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: As it is now, content: {application/json: {schema: {$ref: "#/components/schemas/Credit"}}}}
        "404": {description: No credit has this id}
  /withdrawals:
    get:
      summary: Money that was withdrawn, in that order
      description: >
        Who is in "to" is to be paid outside of the mesh if the status is payable. Follow them as you do credits. The list stops before a
        withdrawal that is still pending.
      parameters:
        - {name: after, in: query, description: The last number that is known, schema: {type: integer, minimum: 0, default: 0}}
        - {name: limit, in: query, description: How many at most, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
        - {name: wait, in: query, description: "If there is none, seconds to wait for one", schema: {type: integer, minimum: 0, maximum: 60, default: 0}}
      responses:
        "200":
          description: None, if there is none
          content:
            application/json:
              schema: {type: object, properties: {withdrawals: {type: array, items: {$ref: "#/components/schemas/Withdrawal"}}}}
        "400": {$ref: "#/components/responses/Error"}
  /withdrawals/{number}:
    get:
      summary: One withdrawal
      parameters:
        - {name: number, in: path, required: true, schema: {type: integer}}
      responses:
        "200": {description: As it is now, content: {application/json: {schema: {$ref: "#/components/schemas/Withdrawal"}}}}
        "404": {description: No withdrawal has this number}
  /withdrawals/{number}/paid:
    post:
      summary: Note that its recipient has got his money
      parameters:
        - {name: number, in: path, required: true, schema: {type: integer}}
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: {reference: {type: string, maxLength: 250, description: "What that payment is called, such as at the bank"}}
      responses:
        "200": {description: "It is noted, now or before", content: {application/json: {schema: {$ref: "#/components/schemas/Withdrawal"}}}}
        "404": {description: No withdrawal has this number}
        "409": {description: "It is voided, pending or contradicted, or was noted with another reference; nothing has changed"}
  /status:
    get:
      summary: How the gateway is
      description: gateway-service.md has all fields
      security: []
      responses:
        "200":
          description: "status: paying_out, or waiting with its reason"
          content:
            application/json:
              schema:
                type: object
                properties: {address: {type: string}, status: {enum: [paying_out, waiting]}, reason: {type: string}}
  /metrics:
    get:
      summary: For Prometheus
      security: []
      responses:
        "200": {description: In the form that the Accept header asks for}
  /ready:
    get:
      summary: Whether it does its work
      security: []
      responses:
        "200": {description: "It reaches its books and a quorum of authorities"}
        "503": {description: "It waits for one of them, or its ledger must be restored: see state and reason"}
  /health:
    get:
      summary: Answers while the process lives
      security: []
      responses:
        "200": {description: It does}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: The first line of the gateway's --token-file}
  responses:
    Error:
      description: error says what is wrong; nothing has changed
      content: {application/json: {schema: {type: object, properties: {error: {type: string}}}}}
  schemas:
    NewCredit:
      type: object
      required: [id, address, amount]
      additionalProperties: false
      properties:
        id: {type: string, maxLength: 250, description: "Names this money for ever, such as a bank's reference"}
        address: {type: string, description: Whose money it is}
        amount: {type: string, example: "12.50"}
        token: {type: string, example: USD, description: Needed if the committee has several}
        name: {type: string, maxLength: 250, description: For people}
    Withdrawal:
      type: object
      properties:
        number: {type: string, description: Its place in the books}
        address: {type: string, description: The payer's}
        to: {type: string, description: "Who is to get it, as the payer has written: often an IBAN"}
        amount: {type: string}
        token: {type: string}
        status: {enum: [pending, payable, held, contradicted, paid, voided], description: Pay only what is payable}
        endedAt: {type: string, format: date-time}
        paidAt: {type: string, format: date-time}
        reference: {type: string}
        order: {type: string, description: "The order to a bank that has it, of \"gateway withdrawals --pain001\": don't pay it by another way"}
        certificate: {type: string, description: Proves that the payer has signed it and that a quorum has voted for it}
    Credit:
      type: object
      properties:
        number: {type: string, description: Its place in the books}
        id: {type: string}
        address: {type: string}
        amount: {type: string}
        token: {type: string}
        name: {type: string}
        bookedAt: {type: string, format: date-time}
        status: {enum: [booked, paid_out]}
        paidOutAt: {type: string, format: date-time}
        receipt: {type: string, description: Proves the payment; the payee's wallet takes it}
