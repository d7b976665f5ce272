package i18n

// waitingTexts are for the waiting list that keeps places.
var waitingTexts = table{
	"list_text": {
		"Tickets that come back go to the waiting list, in order. When it is your turn, we keep them for you and email you.",
		"Plätze, die frei werden, gehen der Reihe nach an die Warteliste. Sind Sie an der Reihe, reservieren wir sie für " +
			"Sie und schreiben Ihnen.",
		"Les places qui se libèrent vont à la liste d’attente, dans l’ordre. Quand vient votre tour, nous vous les " +
			"gardons et vous écrivons.",
	},
	"list_title": {"Waiting list", "Warteliste", "Liste d’attente"},
	"list_confirm": {
		"Please confirm that you want to be on the waiting list. You get no offer until you do. If you did not ask " +
			"for this, just ignore this email.",
		"Bitte bestätigen Sie, dass Sie auf die Warteliste möchten. Erst danach erhalten Sie ein Angebot. Falls Sie " +
			"das nicht angefordert haben, können Sie diese E-Mail ignorieren.",
		"Veuillez confirmer votre inscription sur la liste d’attente. Sans confirmation, vous ne recevrez aucune " +
			"offre. Si la demande ne vient pas de vous, ignorez simplement cet e-mail.",
	},
	"list_on": {
		"You are on the waiting list.", "Sie stehen auf der Warteliste.", "Vous êtes sur la liste d’attente.",
	},
	"list_join": {"Join the waiting list", "Auf die Warteliste", "S’inscrire sur la liste d’attente"},
	"list_at_once_text": {
		"A ticket has come back, and nobody is waiting. Confirm your address, and we keep it for you.",
		"Ein Platz ist frei geworden, und niemand wartet. Bestätigen Sie Ihre Adresse, und wir reservieren ihn für Sie.",
		"Une place s’est libérée et personne n’attend. Confirmez votre adresse, et nous vous la gardons.",
	},
	"list_at_once": {"Join, and have it at once", "Eintragen und sofort erhalten", "S’inscrire et l’obtenir aussitôt"},
	"note_wish": {
		"One order cannot have that many tickets. Please choose fewer.",
		"So viele Plätze sind in einer Bestellung nicht möglich. Bitte wählen Sie weniger.",
		"Une commande ne peut pas compter autant de places. Veuillez en choisir moins.",
	},
	"note_wheelchairs": {
		"These wheelchair spaces are not possible. Please check their number and the price category.",
		"Diese Auswahl an Rollstuhlplätzen ist nicht möglich. Bitte prüfen Sie die Anzahl und die Preiskategorie.",
		"Ce choix de places pour fauteuil roulant est impossible. Vérifiez leur nombre et la catégorie de prix.",
	},
	"list_special": {
		"Only special seats are left", "Es sind nur noch besondere Plätze frei", "Il ne reste que des places particulières",
	},
	"list_special_text": {
		"The map below shows them, such as wheelchair spaces or seats with a restricted view.",
		"Der Plan unten zeigt sie, etwa Rollstuhlplätze oder Plätze mit eingeschränkter Sicht.",
		"Le plan ci-dessous les montre, par exemple des places pour fauteuil roulant ou à visibilité réduite.",
	},
	"list_wheelchair": {
		"No wheelchair space left?", "Kein Rollstuhlplatz mehr frei?", "Plus de place pour fauteuil roulant ?",
	},
	"list_wheelchair_text": {
		"Join the waiting list, and we email you when one comes back.",
		"Tragen Sie sich in die Warteliste ein. Wir schreiben Ihnen, wenn einer frei wird.",
		"Inscrivez-vous sur la liste d’attente : nous vous écrivons dès qu’une place se libère.",
	},
	"wish_wheelchairs": {"Of these, wheelchair spaces", "Davon Rollstuhlplätze", "Dont places pour fauteuil roulant"},
	"wish_options": {
		"We offer you seats side by side. What else would you take?",
		"Wir bieten Ihnen Plätze nebeneinander an. Was käme sonst infrage?",
		"Nous vous proposons des places côte à côte. Qu’accepteriez-vous d’autre ?",
	},
	"wish_apart": {
		"Seats that are not side by side", "Plätze, die nicht nebeneinander liegen", "Des places séparées",
	},
	"wish_restricted": {
		"Seats with a restricted view", "Plätze mit eingeschränkter Sicht", "Des places à visibilité réduite",
	},
	"wish_standing": {"Standing tickets", "Stehplätze", "Des places debout"},
	"wish_companion": {
		"A companion seat: I accompany a wheelchair user",
		"Ein Begleitplatz: Ich begleite eine Person im Rollstuhl",
		"Une place d’accompagnement : j’accompagne une personne en fauteuil roulant",
	},
	"offer_apart": {
		"These seats are not side by side.", "Diese Plätze liegen nicht nebeneinander.",
		"Ces places ne sont pas côte à côte.",
	},
	"news_offer": {"We are keeping tickets for you: %s", "Wir haben Plätze für Sie: %s", "Des places vous attendent : %s"},
	"news_offer_text": {
		"It is your turn on the waiting list. Nobody else can take these tickets for now.",
		"Sie sind auf der Warteliste an der Reihe. Diese Plätze kann vorerst niemand sonst nehmen.",
		"C’est votre tour sur la liste d’attente. Pour l’instant, personne d’autre ne peut prendre ces places.",
	},
	"offer_until": {
		"They are reserved until %s. After that they go to the next person, and you leave the list.",
		"Sie sind bis %s reserviert. Danach gehen sie an die nächste Person, und Sie verlassen die Liste.",
		"Elles sont réservées jusqu’au %s. Ensuite, elles vont à la personne suivante et vous quittez la liste.",
	},
	"offer_button": {"Buy the tickets", "Tickets kaufen", "Acheter les billets"},
	"offer_of_ballot": {
		"It is your turn in the ballot. Only you can buy these tickets. If you let them pass, your entry ends.",
		"Sie sind in der Verlosung an der Reihe. Nur Sie können diese Plätze kaufen. Tun Sie es nicht, endet Ihre Anmeldung.",
		"C’est votre tour au tirage au sort. Ces places sont pour vous. Sans achat, votre inscription prend fin.",
	},
	"offer_fixed": {
		"Name and address are those of your entry in the ballot, and cannot be changed here.",
		"Name und Adresse stammen aus Ihrer Anmeldung zur Verlosung und lassen sich hier nicht ändern.",
		"Le nom et l’adresse sont ceux de votre inscription au tirage au sort et ne peuvent pas être modifiés ici.",
	},
	"entry_mail_rank": {"Your rank in the ballot: %s", "Ihr Rang in der Verlosung: %s", "Votre rang au tirage : %s"},
	"entry_mail_rank_text": {
		"The ballot is drawn, and you have rank %s of %s. We cannot offer you tickets yet.",
		"Die Verlosung ist gezogen, und Sie haben Rang %s von %s. Wir können Ihnen noch keine Plätze anbieten.",
		"Le tirage a eu lieu et vous avez le rang %s sur %s. Nous ne pouvons pas encore vous proposer de places.",
	},
	"entry_mail_rank_next": {
		"You stay in line. Tickets that become free are offered by rank, and we email you when it is your turn.",
		"Sie bleiben auf der Liste. Freie Plätze werden nach Rang angeboten. Wir schreiben Ihnen, wenn Sie dran sind.",
		"Vous restez sur la liste. Les places libérées sont proposées par rang. Nous vous écrirons à votre tour.",
	},
	"offer_no_text": {
		"If you do not want these tickets, the next person gets them at once, and you leave the list.",
		"Möchten Sie die Plätze nicht, erhält sie sofort die nächste Person, und Sie verlassen die Liste.",
		"Si vous ne voulez pas ces places, la personne suivante les reçoit aussitôt et vous quittez la liste.",
	},
	"offer_no_stay": {
		"If you do not want these tickets, you keep your place on the waiting list.",
		"Möchten Sie die Plätze nicht, behalten Sie Ihren Platz auf der Warteliste.",
		"Si vous ne voulez pas ces places, vous gardez votre rang sur la liste d’attente.",
	},
	"offer_no": {"No, thanks", "Nein, danke", "Non, merci"},
	"why_offer_ended": {
		"We had to take these tickets back. You keep your place on the waiting list.",
		"Wir mussten diese Plätze zurücknehmen. Ihren Platz auf der Warteliste behalten Sie.",
		"Nous avons dû reprendre ces places. Vous gardez votre rang sur la liste d’attente.",
	},
}
