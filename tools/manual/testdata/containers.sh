need unshare --map-root-user --mount which crun curl /usr/bin/python3
defer 'plane down'
