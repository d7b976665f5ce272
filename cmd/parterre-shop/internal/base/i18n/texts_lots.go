package i18n

// lotTexts are for the pages of a ballot and of its entries.
var lotTexts = table{
	"lot_state_open":   {"Ballot until %s", "Verlosung bis %s", "Tirage au sort : inscriptions jusqu’au %s"},
	"lot_state_coming": {"Ballot from %s", "Verlosung ab %s", "Tirage au sort : inscriptions dès le %s"},
	"lot_state_closed": {"Ballot: draw on %s", "Verlosung: Ziehung am %s", "Tirage au sort le %s"},
	"lot_state_drawn":  {"Sold by ballot", "Verkauf per Verlosung", "Vente par tirage au sort"},
	"lot_intro": {
		"Tickets are drawn by lot, so there is no hurry. Enter by %s: the last entry has the same chance as the " +
			"first.",
		"Die Tickets werden verlost, es eilt also nicht. Melden Sie sich bis %s an: Die letzte Anmeldung hat " +
			"dieselbe Chance wie die erste.",
		"Les billets sont tirés au sort, rien ne presse. Inscrivez-vous jusqu’au %s : la dernière inscription a " +
			"les mêmes chances que la première.",
	},
	"lot_title":  {"Ballot", "Verlosung", "Tirage au sort"},
	"lot_coming": {"Entries open on %s.", "Die Anmeldung beginnt am %s.", "Les inscriptions ouvrent le %s."},
	"lot_closed": {
		"Entries have closed. If you have entered, the link in your email shows how things stand.",
		"Die Anmeldung ist beendet. Falls Sie teilnehmen, zeigt der Link in Ihrer E-Mail den Stand.",
		"Les inscriptions sont closes. Si vous participez, le lien de votre e-mail indique où vous en êtes.",
	},
	"lot_enter":  {"Enter the ballot", "An der Verlosung teilnehmen", "Participer au tirage"},
	"lot_dates":  {"Dates that suit you", "Passende Termine", "Dates qui vous conviennent"},
	"lot_places": {"Tickets", "Tickets", "Billets"},
	"lot_price":  {"Price of each", "Preis pro Ticket", "Prix par billet"},
	"lot_up_to":  {"up to %s", "bis %s", "jusqu’à %s"},
	"lot_name": {
		"As on your ID. You may be asked for it at the door.",
		"Wie im Ausweis. Am Einlass kann danach gefragt werden.",
		"Comme sur votre pièce d’identité, qui peut être demandée à l’entrée.",
	},
	"lot_total": {"If you are drawn", "Bei Losglück", "En cas de gain"},
	"lot_free":  {"You pay nothing now.", "Sie zahlen jetzt nichts.", "Vous ne payez rien maintenant."},
	"lot_wheelchair": {
		"For wheelchair spaces, please contact the box office.",
		"Für Rollstuhlplätze wenden Sie sich bitte an die Kasse.",
		"Pour les places en fauteuil roulant, veuillez contacter la billetterie.",
	},
	"lot_sent_title": {"Check your email", "Sehen Sie in Ihr Postfach", "Consultez vos e-mails"},
	"lot_sent_again": {"Wrong address? Enter again", "Falsche Adresse? Neu anmelden", "Corriger l’adresse"},
	"lot_sent": {
		"Your entry counts once you confirm it with the link in our email. We send that email at most once a " +
			"day. If you have entered before, the link leads to that entry.",
		"Ihre Anmeldung zählt, sobald Sie sie über den Link in unserer E-Mail bestätigen. Wir senden diese " +
			"E-Mail höchstens einmal am Tag. Sind Sie schon angemeldet, führt der Link zu dieser Anmeldung.",
		"Votre inscription compte dès que vous la confirmez avec le lien de notre e-mail, envoyé au plus une " +
			"fois par jour. Si vous participez déjà, le lien mène à cette inscription.",
	},
	"lot_step_enter": {"Enter", "Anmelden", "Inscription"},
	"lot_until":      {"until %s", "bis %s", "jusqu’au %s"},
	"lot_one_each": {
		"One entry for each person.", "Eine Anmeldung pro Person.", "Une inscription par personne.",
	},
	"lot_step_draw": {"The draw", "Die Ziehung", "Le tirage"},
	"lot_checkable": {"Anybody can check it.", "Alle können sie nachprüfen.", "Tout le monde peut le vérifier."},
	"lot_step_pay":  {"Pay", "Bezahlen", "Paiement"},
	"lot_within": {
		"within %d h of your offer", "binnen %d Std. nach dem Angebot", "sous %d h après votre offre",
	},
	"lot_kept": {
		"Your seats are kept meanwhile.",
		"So lange sind Ihre Plätze reserviert.",
		"Vos places sont gardées entre-temps.",
	},
	"lot_which": {
		"Which seats do I get?", "Welche Plätze bekomme ich?", "Quelles places vais-je recevoir ?",
	},
	"lot_which_text": {
		"The best free ones at your price, side by side. You see them before you pay.",
		"Die besten freien zu Ihrem Preis, nebeneinander. Sie sehen sie, bevor Sie bezahlen.",
		"Les meilleures places libres à votre prix, côte à côte. Vous les voyez avant de payer.",
	},
	"lot_unlucky": {
		"What if I am not drawn?", "Und wenn ich kein Losglück habe?", "Et si le sort ne me désigne pas ?",
	},
	"lot_unlucky_text": {
		"You keep your rank in the line. Seats that are not paid, or are given back, go to the next person.",
		"Sie behalten Ihren Rang auf der Warteliste. Plätze, die nicht bezahlt oder zurückgegeben werden, gehen " +
			"an die nächste Person.",
		"Vous gardez votre rang dans la file. Les places non payées ou rendues vont à la personne suivante.",
	},
	"lot_absent": {
		"What if I cannot come?", "Und wenn ich nicht kommen kann?", "Et si je ne peux pas venir ?",
	},
	"lot_absent_text": {
		"These tickets carry your name, and cannot be passed on. While enough people wait, you can return them " +
			"for a refund.",
		"Diese Tickets tragen Ihren Namen und sind nicht übertragbar. Solange genug Leute warten, können Sie " +
			"sie gegen Erstattung zurückgeben.",
		"Ces billets sont nominatifs et incessibles. Tant qu’assez de personnes attendent, vous pouvez les " +
			"rendre contre remboursement.",
	},
	"lot_asked": {"Confirm your entry", "Anmeldung bestätigen", "Confirmez votre inscription"},
	"lot_asked_text": {
		"It counts only once you press the button.",
		"Sie zählt erst, wenn Sie sie hier bestätigen.",
		"Elle ne compte qu’une fois confirmée ici.",
	},
	"lot_confirm": {"Confirm my entry", "Ja, ich nehme teil", "Confirmer mon inscription"},
	"lot_late":    {"Entries have closed", "Die Anmeldung ist beendet", "Les inscriptions sont closes"},
	"lot_late_text": {
		"This entry was not confirmed in time, and is not in the draw.",
		"Diese Anmeldung wurde nicht rechtzeitig bestätigt und nimmt nicht teil.",
		"Cette inscription n’a pas été confirmée à temps et ne participe pas au tirage.",
	},
	"lot_in": {"You are in the draw", "Sie sind im Lostopf", "Vous participez au tirage"},
	"lot_in_text": {
		"There is nothing more to do: we will write to you.",
		"Mehr ist nicht zu tun: Wir schreiben Ihnen.",
		"Vous n’avez plus rien à faire : nous vous écrirons.",
	},
	"lot_dateless": {"Choose another date", "Wählen Sie einen anderen Termin", "Choisissez une autre date"},
	"lot_dateless_text": {
		"Your dates are cancelled. Without a new one, you will get no offer.",
		"Ihre Termine sind abgesagt. Ohne einen neuen erhalten Sie kein Angebot.",
		"Vos dates sont annulées. Sans nouvelle date, vous ne recevrez pas d’offre.",
	},
	"lot_aside": {
		"Your entry was set aside", "Ihre Anmeldung wurde zurückgestellt", "Votre inscription a été écartée",
	},
	"lot_aside_text": {
		"It looks like many other entries. If that is a mistake, contact the box office: it can restore entries " +
			"until an hour before the draw.",
		"Sie gleicht vielen anderen Anmeldungen. Falls das ein Irrtum ist, wenden Sie sich an die Kasse: Bis " +
			"eine Stunde vor der Ziehung kann sie Anmeldungen wieder zulassen.",
		"Elle ressemble à beaucoup d’autres. En cas d’erreur, contactez la billetterie : elle peut rétablir une " +
			"inscription jusqu’à une heure avant le tirage.",
	},
	"lot_left": {"Your entry has ended", "Ihre Teilnahme ist beendet", "Votre participation a pris fin"},
	"lot_left_text": {
		"You will get no more offers for it.",
		"Sie erhalten dafür keine Angebote mehr.",
		"Vous ne recevrez plus d’offre pour cette inscription.",
	},
	"lot_waiting": {
		"No seats yet. You stay in line.",
		"Noch keine Plätze. Sie bleiben auf der Liste.",
		"Pas encore de places. Vous restez dans la file.",
	},
	"lot_waiting_text": {
		"We will write to you when it is your turn.",
		"Wir schreiben Ihnen, wenn Sie an der Reihe sind.",
		"Nous vous écrirons quand viendra votre tour.",
	},
	"lot_offered": {
		"These seats are kept for you", "Diese Plätze sind für Sie reserviert", "Ces places vous sont réservées",
	},
	"lot_offered_text": {
		"The seats are yours once you have paid.",
		"Nach der Zahlung gehören die Plätze Ihnen.",
		"Les places seront à vous après le paiement.",
	},
	"lot_bought": {
		"You have bought your tickets", "Sie haben Ihre Tickets gekauft", "Vous avez acheté vos billets",
	},
	"lot_bought_text": {
		"We have sent you an email with your order.",
		"Wir haben Ihnen eine E-Mail mit Ihrer Bestellung geschickt.",
		"Nous vous avons envoyé votre commande par e-mail.",
	},
	"lot_number": {
		"Your entry has the number %d.", "Ihre Anmeldung hat die Nummer %d.", "Votre inscription porte le numéro %d.",
	},
	"lot_rank": {
		"The draw gave you rank %d of %d.",
		"Sie wurden auf Rang %d von %d gelost.",
		"Le tirage vous place au rang %d sur %d.",
	},
	"lot_wish":       {"Your wish", "Ihr Wunsch", "Votre souhait"},
	"lot_wished":     {"Dates", "Termine", "Dates"},
	"lot_change":     {"Change it", "Ändern", "Modifier"},
	"lot_save":       {"Save the change", "Änderung speichern", "Enregistrer"},
	"lot_kept_until": {"Kept until %s.", "Reserviert bis %s.", "Réservées jusqu’au %s."},
	"lot_ahead": {
		"People before you for your price: %d.",
		"Personen vor Ihnen für Ihren Preis: %d.",
		"Personnes avant vous pour votre prix : %d.",
	},
	"lot_had":       {"Offers so far", "Bisherige Angebote", "Offres déjà faites"},
	"lot_rest":      {"Waiting", "Wartend", "En attente"},
	"lot_you":       {"You", "Sie", "Vous"},
	"lot_leave":     {"Withdraw my entry", "Anmeldung zurückziehen", "Retirer mon inscription"},
	"lot_decline":   {"I do not want them", "Ich möchte sie nicht", "Je n’en veux pas"},
	"lot_leave_yes": {"Yes, end my entry", "Ja, Teilnahme beenden", "Oui, je me retire"},
	"lot_check":     {"Check the draw", "Ziehung nachprüfen", "Vérifier le tirage"},
	"lot_check_text": {
		"The order follows from a public random number. It is made after entries have closed, so nobody can " +
			"know it or choose it.",
		"Die Reihenfolge ergibt sich aus einer öffentlichen Zufallszahl. Sie entsteht nach dem Anmeldeschluss, " +
			"niemand kann sie also vorher kennen oder wählen.",
		"L’ordre découle d’un nombre aléatoire public. Il est produit après la clôture : personne ne peut le " +
			"connaître d’avance ni le choisir.",
	},
	"lot_count":  {"All entries", "Alle Anmeldungen", "Toutes les inscriptions"},
	"lot_source": {"Source of chance", "Quelle des Zufalls", "Source du hasard"},
	"lot_round":  {"drand quicknet, round %d", "drand quicknet, Runde %d", "drand quicknet, tour %d"},
	"lot_own_round": {
		"The demo’s own chain, round %d", "Eigene Kette der Demo, Runde %d", "Chaîne propre à la démo, tour %d",
	},
	"lot_record": {"The public record", "Das öffentliche Protokoll", "Le procès-verbal public"},
	"lot_compute": {
		"Work it out on this device", "Auf diesem Gerät nachrechnen", "Recalculer sur cet appareil",
	},
	"lot_compute_text": {
		"This shop’s script computes your rank from the record. It does not check that the record’s signature " +
			"comes from drand, or that the number of entries was public before the draw.",
		"Das Skript dieses Shops berechnet Ihren Rang aus dem Protokoll. Es prüft weder, ob dessen Signatur von " +
			"drand stammt, noch ob die Zahl der Anmeldungen vor der Ziehung öffentlich war.",
		"Le script de cette boutique calcule votre rang d’après le procès-verbal. Il ne vérifie ni que la " +
			"signature vient de drand, ni que le nombre d’inscriptions était public avant le tirage.",
	},
	"lot_verify": {
		"To check without trusting this shop, save the record in the hour before the draw, and compare it " +
			"afterwards. This command verifies the signature, too:",
		"Um ohne Vertrauen in diesen Shop zu prüfen, speichern Sie das Protokoll in der Stunde vor der Ziehung " +
			"und vergleichen es danach. Dieser Befehl prüft auch die Signatur:",
		"Pour vérifier sans vous fier à cette boutique, enregistrez le procès-verbal dans l’heure qui précède " +
			"le tirage et comparez-le ensuite. Cette commande vérifie aussi la signature :",
	},
	"lot_same": {
		"This device also finds rank %s.",
		"Auch dieses Gerät kommt auf Rang %s.",
		"Cet appareil trouve aussi le rang %s.",
	},
	"lot_other": {
		"This device finds another rank: %s. Please save the record, and tell the box office.",
		"Dieses Gerät kommt auf einen anderen Rang: %s. Bitte speichern Sie das Protokoll und informieren Sie " +
			"die Kasse.",
		"Cet appareil trouve un autre rang : %s. Veuillez enregistrer le procès-verbal et prévenir la " +
			"billetterie.",
	},
	"lot_failed": {
		"No rank could be computed from the record. Please try again in a minute.",
		"Aus dem Protokoll liess sich kein Rang berechnen. Bitte versuchen Sie es in einer Minute erneut.",
		"Aucun rang n’a pu être calculé d’après le procès-verbal. Veuillez réessayer dans une minute.",
	},
	"lot_leave_text": {
		"Once entries have closed, you cannot come back. Any seats that are kept for you go to the next person.",
		"Nach dem Anmeldeschluss gibt es kein Zurück. Sind Plätze für Sie reserviert, gehen sie an die nächste " +
			"Person.",
		"Après la clôture, aucun retour n’est possible. Les places qui vous seraient réservées vont à la " +
			"personne suivante.",
	},
	"lot_demo": {
		"This demo has its own clock and its own random numbers, which “parterre ballot verify” refuses. Its " +
			"example ballot is drawn a minute after you confirm.",
		"Diese Demo hat eine eigene Uhr und eigene Zufallszahlen, die „parterre ballot verify“ ablehnt. Ihre " +
			"Beispielverlosung wird eine Minute nach Ihrer Bestätigung gezogen.",
		"Cette démo a sa propre horloge et son propre hasard, que « parterre ballot verify » refuse. Son tirage " +
			"d’exemple a lieu une minute après votre confirmation.",
	},
	"lot_pending": {"One moment, please", "Einen Moment, bitte", "Un instant, s’il vous plaît"},
	"lot_pending_text": {
		"Your offer is being updated.",
		"Ihr Angebot wird gerade aktualisiert.",
		"Votre offre est en cours de mise à jour.",
	},
	"note_lot_deleted": {
		"Your entry is deleted.", "Ihre Anmeldung ist gelöscht.", "Votre inscription est supprimée.",
	},
	"lot_about": {"About the ballot", "Mehr zur Verlosung", "À propos du tirage au sort"},
}
