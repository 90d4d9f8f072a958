need which helm
defer 'helm uninstall webapp -n webapp-system; kubectl delete -f operators/webapp/deploy.yaml'
