package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

func (m *Memcached) Conditions() *[]metav1.Condition { return &m.Status.Conditions }
