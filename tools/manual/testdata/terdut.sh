need which helm
