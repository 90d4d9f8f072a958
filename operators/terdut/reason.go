package terdut

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/armature-go/armature/condition"
)

// Reasons of all three kinds.
var (
	reasonInvalidSpec         = registerReason("InvalidSpec", 20, condition.CategoryFailure, "The spec cannot be applied; the message names the field.")
	reasonForbidden           = registerReason("Forbidden", 20, condition.CategoryFailure, "The operator is not allowed to make a request; the message names it.")
	reasonOperatorKeyRejected = registerReason("OperatorKeyRejected", 19, condition.CategoryFailure, "The server refuses the operator key.")
	reasonUnsupportedServer   = registerReason("UnsupportedServer", 19, condition.CategoryFailure, "What answers is not terdut-server, or is too old.")
)

// Reasons of a TerdutServer.
var (
	reasonAvailable                   = registerReason("Available", 4, condition.CategoryReady, "All pods are ready and up to date.")
	reasonProgressing                 = registerReason("Progressing", 7, condition.CategoryConverging, "Pods are starting or being replaced.")
	reasonRolloutFailed               = registerReason("RolloutFailed", 19, condition.CategoryFailing, "New pods do not become ready; the message says why.")
	reasonDatabaseCRDMissing          = registerReason("DatabaseCRDMissing", 16, condition.CategoryFailing, "The operator of the referenced database is not installed.")
	reasonDatabaseClusterNotFound     = registerReason("DatabaseClusterNotFound", 16, condition.CategoryFailing, "The referenced database cluster does not exist.")
	reasonDatabaseNotReady            = registerReason("DatabaseNotReady", 16, condition.CategoryPrecondition, "The first rollout waits for the database cluster.")
	reasonDatabaseAmbiguous           = registerReason("DatabaseAmbiguous", 16, condition.CategoryFailing, "The reference has to name a database or a user.")
	reasonCredentialsSecretNotFound   = registerReason("CredentialsSecretNotFound", 16, condition.CategoryFailing, "A Secret that the pods read does not exist.")
	reasonCredentialsSecretKeyMissing = registerReason("CredentialsSecretKeyMissing", 16, condition.CategoryFailing, "A Secret lacks a key that the pods read.")
	reasonOperatorKeyInvalid          = registerReason("OperatorKeyInvalid", 20, condition.CategoryFailing, "The operator key is malformed; delete its Secret to get a new one.")
	reasonReconcileError              = registerReason("ReconcileError", 20, condition.CategoryFailure, "A request to Kubernetes failed; the operator retries.")
	reasonAPIUnreachable              = registerReason("APIUnreachable", 13, condition.CategoryFailing, "Pods are ready, but the operator cannot use their API.")
	reasonOperatorKeyConflict         = registerReason("OperatorKeyConflict", 20, condition.CategoryFailure, "Somebody else owns the Secret for the operator key.")
	reasonResourceConflict            = registerReason("ResourceConflict", 20, condition.CategoryFailure, "Somebody else owns an object with the server's name.")
)

// Reasons of a TerdutTeam and a TerdutAlertSource.
var (
	reasonReconciled            = registerReason("Reconciled", 4, condition.CategoryReady, "The server matches the spec.")
	reasonAdopted               = registerReason("Adopted", 5, condition.CategoryReady, "The server already had this resource's team.")
	reasonServerRefNotFound     = registerReason("ServerRefNotFound", 16, condition.CategoryFailing, "The TerdutServer does not exist.")
	reasonRefNotPermitted       = registerReason("RefNotPermitted", 16, condition.CategoryFailing, "No TerdutServer of that name allows teams from this namespace.")
	reasonNamespaceUnreadable   = registerReason("NamespaceUnreadable", 16, condition.CategoryFailing, "The operator may not read the labels of this namespace.")
	reasonWaitingForServer      = registerReason("WaitingForServer", 11, condition.CategoryPrecondition, "The server does not answer yet.")
	reasonBadServerResponse     = registerReason("BadServerResponse", 19, condition.CategoryFailure, "The server's response makes no sense.")
	reasonTeamNameTaken         = registerReason("TeamNameTaken", 18, condition.CategoryFailing, "Another team has this display name.")
	reasonUnknownUser           = registerReason("UnknownUser", 12, condition.CategoryFailing, "The ladder names a user whom the server does not know.")
	reasonTeamHasOpenIncidents  = registerReason("TeamHasOpenIncidents", 16, condition.CategoryPrecondition, "Deletion waits until the team's incidents are resolved.")
	reasonDeleting              = registerReason("Deleting", 11, condition.CategoryConverging, "The operator is deleting it on the server.")
	reasonTeamNotFound          = registerReason("TeamNotFound", 16, condition.CategoryPrecondition, "The TerdutTeam does not exist.")
	reasonTeamNotReady          = registerReason("TeamNotReady", 11, condition.CategoryPrecondition, "The team does not exist on the server yet.")
	reasonRotating              = registerReason("Rotating", 11, condition.CategoryConverging, "The webhook key is being replaced.")
	reasonWebhookSecretLost     = registerReason("WebhookSecretLost", 20, condition.CategoryFailure, "The webhook Secret is gone, and the server cannot show the key again.")
	reasonWebhookSecretConflict = registerReason("WebhookSecretConflict", 20, condition.CategoryFailure, "Somebody else owns the webhook Secret, or it has no key.")
	reasonKeyCheckpointFailed   = registerReason("KeyCheckpointFailed", 20, condition.CategoryFailure, "The webhook Secret cannot be written.")
)

// registerReason adds a reason to the runtime's table. Ready shows the one with the highest priority.
func registerReason(reason condition.Reason, priority int, category condition.Category, meaning string) condition.Reason {
	row := condition.Row{Reason: reason, Priority: priority, Status: metav1.ConditionFalse, Category: category, Meaning: meaning}
	if category == condition.CategoryReady {
		row.Status = metav1.ConditionTrue
	}
	condition.MustRegister(row)
	return reason
}
