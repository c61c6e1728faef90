package io.meshpay.site.setup.print;

/**
 * The instructions for volunteers: one page in English and one in German. Quoted words are the
 * labels in the pages' text.ts. The arguments are the event, the Wi-Fi's name and the balance cap.
 */
final class Guides {
  static final String STYLE =
      """
      article { font-size: 10pt }
      article + article { break-before: page }
      h1 { font-size: 20pt; margin: 0 }
      h2 { font-size: 12pt; margin: 3mm 0 1mm; border-bottom: 1px solid }
      p, ol, ul { margin: 0 }
      ol, ul { padding-left: 7mm }
      li { margin: 0.7mm 0 }
      .rule { border: 1mm solid; padding: 2mm; margin-top: 3mm; font-size: 12pt; font-weight: bold }
      """;

  static final String STALL =
      """
      <article>
      <p>%1$s</p><h1>Selling at your stall</h1>
      <p class="rule">Hand over the goods only when your own till shows a green “Paid”. Never trust the customer’s screen alone.</p>
      <h2>Before you open</h2>
      <ol>
      <li>Join the Wi-Fi <b>%2$s</b> with a charged phone or tablet. Stay connected without internet. On Android, choose <b>“Don’t ask again”</b> or <b>“Always connect”</b>, or it will not reconnect.</li>
      <li>Scan your login card with the camera app, and open it in your usual browser. Check that the till shows your stall’s name.</li>
      <li>Lock the card away, and keep its PIN apart from the phone.</li>
      <li>Put up your sticker where you can see it. Check now and then that nobody has covered it with another.</li>
      </ol>
      <h2>A sale</h2>
      <ol>
      <li>Tap the products, or enter an amount, and tap “Charge”. “Basket” corrects a line or adds a tip.</li>
      <li>The customer holds their card to your camera or scanner, or scans the code on your till. If their phone then shows a code, scan that too. The first time, tap “Use camera” and allow it.</li>
      <li>Your sticker gives a blue “Received” instead. Check its amount, and its number on their phone.</li>
      </ol>
      <h2>Deposits and refunds</h2>
      <p>Tap “Deposit back” for each returned cup. If you owe money, tap “Pay out”, and scan the card or the wallet’s code under “Top up or receive”. You take back the cups of every stall, at the organiser’s cost.</p>
      <p>To refund, open “Refunds”, tap the payment, “Refund” and + per item, and enter your PIN. The money returns to the wallet or card that paid. Above your daily limit, ask the organiser.</p>
      <h2>If something goes wrong</h2>
      <ul>
      <li><b>“Status unknown” or “not confirmed yet”:</b> do not charge again. Choose the Wi-Fi again in the phone’s settings; the till keeps trying. “Keep open” lets you serve the next customer.</li>
      <li><b>“An earlier payment is missing”:</b> the customer taps “Show earlier codes”. Scan each one.</li>
      <li><b>“Cards are paused”:</b> phones still pay. Tell the organiser.</li>
      <li><b>“Same card as before”:</b> tap “Charge this card” only if that customer is buying again.</li>
      <li><b>A card is blocked, or its PIN forgotten:</b> send the customer to the desk. Never photograph a card, and let customers type their own PIN.</li>
      <li><b>The phone is lost or stolen:</b> tell the organiser at once, who blocks it and gives you a new code. Your money is not on the phone.</li>
      <li><b>You need another till:</b> the organiser shows you a code to scan.</li>
      </ul>
      <h2>Your money</h2>
      <p>The organiser pays out your sales, minus refunds, deposits and the agreed fee, and gives you a statement.</p>
      </article>
      <article lang="de">
      <p>%1$s</p><h1>Verkaufen an Ihrem Stand</h1>
      <p class="rule">Geben Sie Ware erst heraus, wenn Ihre eigene Kasse grün „Bezahlt“ zeigt. Verlassen Sie sich nie allein auf das Handy des Gasts.</p>
      <h2>Bevor Sie öffnen</h2>
      <ol>
      <li>Verbinden Sie ein geladenes Handy oder Tablet mit dem WLAN <b>%2$s</b>. Bleiben Sie ohne Internet verbunden. Android kehrt nur mit <b>„Nicht mehr fragen“</b> oder <b>„Immer verbinden“</b> von selbst zurück.</li>
      <li>Scannen Sie Ihre Anmeldekarte mit der Kamera-App und öffnen Sie sie im normalen Browser. Prüfen Sie, ob die Kasse den Namen Ihres Stands zeigt.</li>
      <li>Schließen Sie die Karte weg und bewahren Sie die PIN nicht beim Handy auf.</li>
      <li>Bringen Sie Ihren Aufkleber in Sichtweite an. Prüfen Sie ab und zu, ob ihn jemand überklebt hat.</li>
      </ol>
      <h2>Ein Verkauf</h2>
      <ol>
      <li>Tippen Sie auf die Artikel oder geben Sie einen Betrag ein, dann auf „kassieren“. Im „Warenkorb“ korrigieren Sie oder ergänzen Trinkgeld.</li>
      <li>Der Gast hält die Karte vor Ihre Kamera oder Ihren Scanner oder scannt den Code auf Ihrer Kasse. Zeigt das Handy danach einen Code, scannen Sie auch diesen. Erlauben Sie beim ersten Mal die Kamera.</li>
      <li>Beim Aufkleber erscheint blau „erhalten“. Prüfen Sie den Betrag und die Nummer am Handy.</li>
      </ol>
      <h2>Pfand und Erstattungen</h2>
      <p>Tippen Sie für jeden Becher auf „Pfand zurück“. Bekommt der Gast Geld, tippen Sie auf „auszahlen“ und scannen die Karte oder im Wallet den Code unter „Aufladen, empfangen“. Sie nehmen die Becher aller Stände zurück; das Pfand trägt der Veranstalter.</p>
      <p>Tippen Sie oben auf „Erstatten“, dann auf die Zahlung, „Erstatten“ und + je Artikel, und geben Sie Ihre PIN ein. Das Geld geht dorthin zurück, woher es kam. Über Ihrem Tageslimit hilft der Veranstalter.</p>
      <h2>Wenn etwas schiefgeht</h2>
      <ul>
      <li><b>„Status unbekannt“ oder „noch nicht bestätigt“:</b> Kassieren Sie nicht erneut. Wählen Sie das WLAN neu aus; die Kasse versucht es weiter. Mit „Offen lassen“ bedienen Sie den nächsten Gast.</li>
      <li><b>„Eine frühere Zahlung fehlt“:</b> Der Gast tippt auf „Frühere Codes zeigen“. Scannen Sie jeden.</li>
      <li><b>„Karten ruhen“:</b> Handys zahlen weiter. Informieren Sie den Veranstalter.</li>
      <li><b>„Dieselbe Karte wie zuvor“:</b> Belasten Sie sie nur, wenn dieser Gast noch einmal kauft.</li>
      <li><b>Karte gesperrt oder PIN vergessen:</b> Schicken Sie den Gast zum Schalter. Fotografieren Sie nie eine Karte; die PIN tippt der Gast selbst.</li>
      <li><b>Das Handy ist weg:</b> Melden Sie es sofort dem Veranstalter. Er sperrt es und gibt Ihnen einen neuen Code. Ihr Geld ist nicht auf dem Handy.</li>
      <li><b>Sie brauchen eine weitere Kasse:</b> Der Veranstalter zeigt Ihnen einen Code zum Scannen.</li>
      </ul>
      <h2>Ihr Geld</h2>
      <p>Der Veranstalter zahlt Ihren Umsatz abzüglich Erstattungen, Pfand und vereinbarter Gebühr aus und gibt Ihnen eine Abrechnung.</p>
      </article>
      """;

  static final String CASHIER =
      """
      <article>
      <p>%1$s</p><h1>Working at the cash desk</h1>
      <p class="rule">Take the cash before you confirm a top-up. Hand out cash only when your own screen says “Hand out the cash”.</p>
      <h2>Before your shift</h2>
      <ol>
      <li>Join the Wi-Fi <b>%2$s</b>. Stay connected without internet. On Android, choose <b>“Don’t ask again”</b> or <b>“Always connect”</b>, or it will not reconnect.</li>
      <li>Scan your login card with the camera app. Then lock it away: anyone who has it can create money.</li>
      <li>Count the change in your drawer with the organiser, who records it.</li>
      </ol>
      <h2>Topping up</h2>
      <ol>
      <li>Tap “Scan a visitor’s code”, and scan their wallet or card; for a card, tap “Top up”. Give a visitor without a phone a blank card. They carry its stub separately, and need both for a refund from home.</li>
      <li>Enter the amount. A wallet or card may hold at most <b>%3$s</b>.</li>
      <li>Count the cash, confirm, and wait for “Topped up”. If the page asks again, check the amount once more.</li>
      </ol>
      <h2>Paying out from a phone</h2>
      <ol>
      <li>The visitor withdraws “Cash at the desk” in their wallet, and shows you a code.</li>
      <li>Scan it, tap the withdrawal, and confirm.</li>
      <li>Hand out the cash when the page says so, and tap “Cash handed out”.</li>
      </ol>
      <h2>Cards</h2>
      <ul>
      <li>Accept only the card itself, never a photo or a copy. Scan it, and choose “Pay out cash”, “Move to a phone” or “Set a PIN”. The visitor types the PIN.</li>
      <li>For a lost card, tap “Lost card or PIN”. Enter the number from the stub, or check the person’s papers and enter their id from the aid list. Then tap “Block the card”, or “Replace the card” and scan a blank one.</li>
      </ul>
      <h2>If something goes wrong</h2>
      <ul>
      <li><b>“Outcome unknown” or “Not in the wallet yet”:</b> do not enter it again. Keep the cash of a top-up, hand out none, and wait. Only you can finish it, so send the visitor to no other cashier.</li>
      <li><b>You topped up the wrong amount:</b> tap the entry under “Your shift”, and enter the right amount. The visitor scans your code and confirms, or you scan their card again. Give no cash back before “Top-up corrected”.</li>
      <li><b>Your phone or login card is lost:</b> tell the organiser at once.</li>
      </ul>
      <h2>After your shift</h2>
      <p>Open “Your shift” and tap “Close shift”. Count the drawer with the organiser, who also records all cash that goes to the safe.</p>
      </article>
      <article lang="de">
      <p>%1$s</p><h1>Arbeiten am Schalter</h1>
      <p class="rule">Nehmen Sie das Geld an, bevor Sie eine Aufladung bestätigen. Zahlen Sie erst aus, wenn Ihr eigenes Handy „Bargeld auszahlen“ zeigt.</p>
      <h2>Vor der Schicht</h2>
      <ol>
      <li>Verbinden Sie sich mit dem WLAN <b>%2$s</b>. Bleiben Sie ohne Internet verbunden. Android kehrt nur mit <b>„Nicht mehr fragen“</b> oder <b>„Immer verbinden“</b> von selbst zurück.</li>
      <li>Scannen Sie Ihre Anmeldekarte mit der Kamera-App. Schließen Sie sie dann weg: Wer sie hat, kann Guthaben erzeugen.</li>
      <li>Zählen Sie das Wechselgeld mit dem Veranstalter, der es einträgt.</li>
      </ol>
      <h2>Aufladen</h2>
      <ol>
      <li>Tippen Sie auf „Code scannen“ und scannen Sie das Wallet oder die Karte; bei einer Karte folgt „Aufladen“. Gäste ohne Handy bekommen eine unbenutzte Karte und stecken den Abschnitt getrennt ein. Zu Hause brauchen sie beides.</li>
      <li>Geben Sie den Betrag ein. Ein Wallet oder eine Karte darf höchstens <b>%3$s</b> enthalten.</li>
      <li>Zählen Sie das Geld, bestätigen Sie und warten Sie auf „Aufgeladen“. Fragt die Seite nach, prüfen Sie den Betrag noch einmal.</li>
      </ol>
      <h2>Vom Handy auszahlen</h2>
      <ol>
      <li>Der Gast wählt im Wallet „Bargeld am Schalter“ und zeigt Ihnen einen Code.</li>
      <li>Scannen Sie ihn, tippen Sie auf die Auszahlung und bestätigen Sie.</li>
      <li>Zahlen Sie aus, sobald die Seite es sagt, und tippen Sie auf „Bargeld übergeben“.</li>
      </ol>
      <h2>Karten</h2>
      <ul>
      <li>Nehmen Sie nur die Karte selbst an, nie ein Foto oder eine Kopie. Wählen Sie nach dem Scannen „Bar auszahlen“, „Aufs Handy übertragen“ oder „PIN festlegen“. Die PIN tippt der Gast.</li>
      <li>Ist die Karte weg, tippen Sie auf „Karte oder PIN verloren“. Geben Sie die Nummer vom Abschnitt ein oder, nach einem Blick in die Papiere, die Kennung aus der Hilfsliste. Wählen Sie „Karte sperren“ oder „Karte ersetzen“ und scannen Sie dafür eine unbenutzte.</li>
      </ul>
      <h2>Wenn etwas schiefgeht</h2>
      <ul>
      <li><b>„Ergebnis unbekannt“ oder „Noch nicht im Wallet“:</b> Nicht erneut eingeben. Behalten Sie das Geld einer Aufladung, zahlen Sie nichts aus und warten Sie. Schicken Sie den Gast an keinen anderen Schalter.</li>
      <li><b>Falscher Betrag aufgeladen:</b> Tippen Sie unter „Ihre Schicht“ auf den Eintrag und geben Sie den richtigen Betrag ein. Der Gast scannt Ihren Code und bestätigt; eine Karte scannen Sie noch einmal. Geben Sie Geld erst bei „Korrigiert“ zurück.</li>
      <li><b>Handy oder Anmeldekarte sind weg:</b> Melden Sie es sofort dem Veranstalter.</li>
      </ul>
      <h2>Nach der Schicht</h2>
      <p>Öffnen Sie „Ihre Schicht“ und tippen Sie auf „Schicht abschließen“. Zählen Sie das Geld mit dem Veranstalter, der auch einträgt, was in den Tresor geht.</p>
      </article>
      """;

  private Guides() {}
}
