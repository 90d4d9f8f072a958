package platform

import (
	"fmt"
	"path"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/armature-go/armature/cluster/pod"
)

// Ephemeral returns a volume with the name of the claim, for which each pod gets a claim of its own.
func Ephemeral(claim corev1.PersistentVolumeClaim) corev1.Volume {
	template := &corev1.PersistentVolumeClaimTemplate{ObjectMeta: metav1.ObjectMeta{Annotations: claim.Annotations}, Spec: claim.Spec}
	return corev1.Volume{Name: claim.Name, VolumeSource: corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: template}}}
}

// newClaim returns a claim for a driver. The parameters that are not empty become its annotations.
func newClaim(name, driver, size string, parameters map[string]string) corev1.PersistentVolumeClaim {
	annotations := map[string]string{}
	for key, value := range parameters {
		if value != "" {
			annotations[driver+"/"+key] = value
		}
	}
	return corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: annotations}, Spec: corev1.PersistentVolumeClaimSpec{
		StorageClassName: &driver, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, VolumeMode: new(corev1.PersistentVolumeFilesystem),
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: kresource.MustParse(size)}},
	}}
}

func validateMount(m corev1.VolumeMount) error {
	switch {
	case !isLabel(m.Name):
		return newVolumeError(m.Name, "its name is no DNS label")
	case pod.IsReservedVolume(m.Name) || m.Name == pod.TmpVolume || m.Name == "data":
		return newVolumeError(m.Name, "its name is reserved")
	case !path.IsAbs(m.MountPath):
		return newVolumeError(m.Name, "its BaseDir is not absolute")
	}
	return nil
}

// newVolumeError returns a mistake that the product has made, not its user.
func newVolumeError(name, problem string) error {
	return fmt.Errorf("the product's volume %q: %s", name, problem)
}

func isLabel(name string) bool { return len(validation.IsDNS1123Label(name)) == 0 }
