cp cmd/armature/command/testdata/build/shop/app.yaml shop.yaml
